#pragma once

#include <cstdint>

namespace hearsay::http_nodes {

/// A TCP socket that stays bound to one port of 127.0.0.1, and can switch between accepting and refusing
/// connections. Once it has listened, no other program gets the port while the `Listener` lives. It is not
/// thread-safe.
class Listener {
 public:
  /// Binds `port`, or a free port if that is 0. Does not listen yet. Throws `CannotRun` if the port is taken
  /// or no file descriptor is left. The error suggests `any_port`, the option with which a user asks for a
  /// free port.
  Listener(std::uint16_t port, const char* any_port);
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  /// Accepts connections from now on. Throws CannotRun if another program took the port since it was bound.
  void listen();

  /// Refuses connections from now on, and keeps the port.
  void refuse();

  int descriptor() const { return descriptor_; }
  std::uint16_t port() const { return port_; }

 private:
  int descriptor_;
  std::uint16_t port_;
  const char* any_port_;
};

}  // namespace hearsay::http_nodes
