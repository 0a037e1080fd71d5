#pragma once

// Reads the connections of TCP as their packets leave, and finds the requests of those that speak HTTP/1.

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

/// A connection speaks HTTP/1 once its client has sent the valid head of a request, and until it sends
/// something else. Before that, it counts as what the last connection to its port spoke.
class Streams {
 public:
  /// What becomes of a request. HTTP/1 answers in order. So all that follows a vanished request or response
  /// in its direction vanishes, too. Only the end of the stream still passes.
  enum class Verdict : std::uint8_t { forward, vanishes, is_unanswered, is_cut };

  struct Options {
    bool keeps_bodies = false;
    std::uint16_t port = 0;     ///< the port of the servers
    std::uint16_t ports = 1;    ///< so many ports, from `port` on, speak alike
    bool expects_http = false;  ///< there, until a connection shows otherwise
  };

  struct Reading {
    bool is_http = false;
    std::optional<bool> is_of_opener =
        {};  ///< whether its sender opened the connection; nothing: that is not known
    metrics::Connection connection = {};
    bool is_cut = false;  ///< the packet must not go on
  };

  explicit Streams(const Options& options);
  ~Streams();
  Streams(const Streams&) = delete;
  Streams& operator=(const Streams&) = delete;

  /// Call this for each packet of TCP, in order. Calls `decide_fate` for each request whose head ends in the
  /// packet. Lets bytes of the packet vanish, also when it is sent again.
  Reading read(host::net::Packet& packet, const std::function<Verdict()>& decide_fate, Tick now = 0);

  /// Call this when a packet has arrived, and its receiver has all bytes before `received`. Returns the
  /// bodies of the requests that are whole now.
  std::vector<std::string> arrived(const host::net::Packet& packet, std::uint64_t received);

 private:
  struct Connection;
  using Ends = std::pair<host::net::Address, host::net::Address>;  // client, server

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
