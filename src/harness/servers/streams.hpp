#pragma once

// Tracks TCP connections from their outgoing packets, and finds the requests on those that speak HTTP/1, so
// that faults can drop whole requests or responses.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/net/packet.hpp"
#include "metrics/connection.hpp"

namespace hearsay::harness {

/// A connection counts as HTTP/1 from the time its client has sent valid request headers, until it sends
/// something else. Before its first data, it is assumed to speak the same protocol as the previous connection
/// to its port.
class Streams {
 public:
  /// The fate of a request: it is forwarded, it is dropped, its response is dropped, or its connection is
  /// reset. HTTP/1 responses come in order, so all data after a dropped request or response is dropped too,
  /// in that direction. Only the end of the stream still passes.
  enum class Verdict : std::uint8_t { forward, vanishes, is_unanswered, is_cut };

  struct Options {
    bool keeps_bodies = false;
    std::uint16_t port = 0;   ///< The servers' port.
    std::uint16_t ports = 1;  ///< How many ports, from `port` on, are assumed to speak the same protocol.
    /// Whether to assume HTTP/1 on these ports until a connection shows otherwise.
    bool expects_http = false;
  };

  /// What `read` has found out about a packet.
  struct Reading {
    bool is_http = false;
    /// Whether the packet's sender opened the connection; unset if the connection is unknown.
    std::optional<bool> is_of_opener = {};
    metrics::Connection connection = {};
    bool is_cut = false;     ///< Whether the packet must be replaced by a connection reset.
    Duration idle_time = 0;  ///< The time since the previous packet of the connection. 0 in its handshake.
  };

  explicit Streams(const Options& options);
  ~Streams();
  Streams(const Streams&) = delete;
  Streams& operator=(const Streams&) = delete;

  /// Processes an outgoing TCP packet; call this for each one, in order. Calls `decide_fate` for each request
  /// whose headers end in the packet. Removes the dropped bytes from `packet`, also from a retransmission.
  Reading read(host::net::Packet& packet, const std::function<Verdict()>& decide_fate, Tick now = 0);

  /// Call this when a packet has arrived, and its receiver has all bytes before the sequence number
  /// `received`. Returns the bodies of the requests that are now complete.
  std::vector<std::string> arrived(const host::net::Packet& packet, std::uint64_t received);

 private:
  struct Connection;
  using Ends = std::pair<host::net::Address, host::net::Address>;  // Client and server.

  std::uint16_t folded(std::uint16_t port) const;
  bool spoke_http(std::uint16_t port) const { return http_ports_.contains(folded(port)); }
  void give_up(Connection& connection);
  bool read_requests(Connection& connection, const host::net::Packet& packet,
                     const std::function<Verdict()>& decide_fate);

  Options options_;
  std::set<std::uint16_t> http_ports_;
  std::map<Ends, std::unique_ptr<Connection>> connections_;
  std::uint32_t opened_ = 0;
};

}  // namespace hearsay::harness
