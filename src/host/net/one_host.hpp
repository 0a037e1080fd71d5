#pragma once

// Machines whose programs believe that they share one localhost. Each keeps its own stack and address, so
// packets between them pass the faults. Only what programs see is translated: a port of localhost stands for
// the machine that has it, and the address of each machine shows as 127.0.0.1.

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "host/net/packet.hpp"

namespace hearsay::host::net {

class Stack;

struct OneHost {
  std::vector<Stack*> machines = {};

  /// Who last bound each port, or is meant to. So the port of a node that is down stays its own.
  std::map<std::pair<Protocol, std::uint16_t>, std::size_t> owners = {};
  std::uint32_t ports_given = 0;
};

}  // namespace hearsay::host::net
