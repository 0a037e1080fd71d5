#pragma once

// Writes the packets of servers into the run log of a run.

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "base/message_batch.hpp"
#include "harness/inspector.hpp"
#include "host/net/packet.hpp"

namespace hearsay::harness {

class PacketRunLog {
 public:
  using Packet = host::net::Packet;

  /// `inspector` may be null, and must outlive this object.
  explicit PacketRunLog(Inspector* inspector);

  /// If not, no other function may be called.
  bool is_on() const { return inspector_ != nullptr; }

  /// A packet leaves its machine, at this time of the machines' clock. No fault has seen it.
  void capture(const Packet& packet, Tick date);

  /// Who sends a packet to whom, and when in the run. `from` is kInitiator if nobody knows the sender.
  struct Sending {
    NodeId from;
    NodeId to;
    Tick at;
  };

  /// Returns the number of its message; 0: it only acknowledges, and gets none. `fault` dropped it.
  std::uint64_t add(const Packet& packet, const Sending& sending, bool is_copy, FaultId fault,
                    const metrics::Connection& connection = {});

  /// A fault takes the HTTP request that begins in this packet, or its response.
  void takes(const Packet& packet, FaultId fault);

  /// So these bytes of the connection vanish, or it is cut.
  void add_taken(Packet packet, std::string bytes, const Sending& sending);

  void arrived(std::uint64_t number, Tick at, bool fails, FaultId garbled_by);

 private:
  Inspector* inspector_;
  using Ends = std::pair<host::net::Address, host::net::Address>;  // ascending
  std::map<Ends, FaultId> dropping_faults_;
  std::map<Ends, host::net::Address> servers_;  // The first packet between them went there.
};

}  // namespace hearsay::harness
