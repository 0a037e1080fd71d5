#pragma once

// Records the packets of servers in the run log, the debugging record that `Inspector` keeps for reports.
// Each packet appears both in its list of messages and in a pcap capture.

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

  /// Whether a run log is kept. If not, no other member function may be called.
  bool is_on() const { return inspector_ != nullptr; }

  /// Adds a packet to the pcap capture as it leaves its machine, before any fault. `date` is in microseconds
  /// since 1970.
  void capture(const Packet& packet, Tick date);

  /// The sender, receiver and run time of a packet. `from` is kInitiator if the sender is unknown.
  struct Sending {
    NodeId from;
    NodeId to;
    Tick at;
  };

  /// Records a packet as a message, and returns its number. Returns 0 if it is not recorded, as for a bare
  /// acknowledgement. `fault` is the fault that dropped the packet, or kNoFault.
  std::uint64_t add(const Packet& packet, const Sending& sending, bool is_copy, FaultId fault,
                    const metrics::Connection& connection = {});

  /// Notes that `fault` drops the HTTP request that begins in this packet, or its response.
  void takes(const Packet& packet, FaultId fault);

  /// Records `bytes` as a dropped message. They are the part of `packet` that was removed when a fault
  /// dropped an HTTP request or response. That fault is the one that was last passed to `takes` for this
  /// connection.
  void add_taken(Packet packet, std::string bytes, const Sending& sending);

  void arrived(std::uint64_t number, Tick at, bool fails, FaultId garbled_by);

 private:
  Inspector* inspector_;
  // Both ends of a connection, in ascending order.
  using Ends = std::pair<host::net::Address, host::net::Address>;
  std::map<Ends, FaultId> dropping_faults_;
  std::map<Ends, host::net::Address> servers_;  // The server's end: the destination of the first packet.
};

}  // namespace hearsay::harness
