#pragma once

// Makes several machines appear to share one localhost, for programs that expect to run on the same host.
//
// Each machine keeps its own stack and address, so packets between them still pass through the faults. Only
// the addresses that programs see are translated: a port on localhost stands for the machine that has bound
// it, and each machine's address shows as 127.0.0.1.

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "host/net/packet.hpp"

namespace hearsay::host::net {

class Stack;

struct OneHost {
  std::vector<Stack*> machines = {};

  /// The machine that last bound each port, or is expected to bind it. So a node keeps its port while it is
  /// down.
  std::map<std::pair<Protocol, std::uint16_t>, std::size_t> owners = {};
  std::uint32_t ports_given = 0;
};

}  // namespace hearsay::host::net
