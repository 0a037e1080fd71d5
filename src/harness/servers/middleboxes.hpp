#pragma once

// The lasting effects of faults on single TCP connections: a firewall that has forgotten a connection
// (`idle-timeout`), and a proxy that is about to answer a request (`http-error`). A fault decides on one
// packet or request. These classes carry that out on the later packets, even once the fault has ended.

#include <cstdint>
#include <map>
#include <utility>

#include "base/message_batch.hpp"
#include "host/net/stack.hpp"

namespace hearsay::harness {

class Firewall {
 public:
  /// If the connection of `packet` is forgotten, drops the one message of `batch`. Call this before the
  /// faults.
  void filter(const host::net::Packet& packet, MessageBatch& batch);

  /// Forgets the connection of `packet` if a fault has marked `batch` with `kForgotten`.
  void note_faults(const host::net::Packet& packet, const MessageBatch& batch);

 private:
  struct Forgotten {
    FaultId by;
    MessageMarks marks;
  };

  // Keyed by both ends of the connection, in ascending order.
  std::map<std::pair<host::net::Address, host::net::Address>, Forgotten> forgotten_;
};

class ErrorProxy {
 public:
  /// Plans to answer the request whose headers end in `packet` with `status`. If `is_delivered`, the server
  /// handles the request first.
  void plan(const host::net::Packet& packet, std::uint16_t status, bool is_delivered);

  /// Call this when `packet` has arrived at `machine`. If it has such a request, the proxy takes over its
  /// connection.
  void note_arrival(const host::net::Packet& packet, host::net::Stack& machine);

 private:
  struct Plan {
    std::uint64_t sequence;  // The sequence number of a byte of the request.
    std::uint16_t status;
    bool is_delivered;
  };

  std::map<std::pair<host::net::Address, host::net::Address>, Plan> plans_;  // Keyed by client and server.
};

}  // namespace hearsay::harness
