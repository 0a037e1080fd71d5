#pragma once

#include <cstddef>
#include <optional>

#include "base/time.hpp"
#include "host/net/port_claim.hpp"
#include "host/net/tcp.hpp"

namespace hearsay::host::net {

class Socket;

/// One machine's end of a TCP connection. It may exist before `accept` creates its socket, and may outlive
/// that socket.
struct Connection {
  Tcp tcp;
  Address local;
  Address remote;
  bool is_of_client = false;
  Socket* socket = nullptr;
  /// Whether this is an incoming connection whose handshake is not yet complete.
  bool seeks_listener = false;
  Tick timer = kNever;  ///< The expiry time under which it is registered in `Stack::timers_`.

  /// The connection's hold on its local port. It is set once a program has a socket for the connection, and
  /// applies while `Tcp::holds_port` is true.
  std::optional<PortClaim> claim = {};

  /// The connection's state when `Stack::settle` last processed a change of it. That function compares it
  /// with the current state to decide whether to wake the socket's readers or writers.
  struct Seen {
    std::size_t unread = 0;
    bool is_writable = true;
    bool peer_has_finished = false;
    Tcp::State state = Tcp::State::syn_sent;
  } seen = {};

  // The program's latest activity on the connection.
  bool has_sent_last = false;  ///< Whether the program has received nothing since its last send.
  /// When the program began to wait for data without a timeout. `kNever` if it has sent or received since.
  Tick waits_since = kNever;

  bool is_writable() const { return tcp.space() >= tcp.send_buffer() / 3; }
  bool is_over() const { return tcp.state() == Tcp::State::closed || tcp.state() == Tcp::State::time_wait; }
};

}  // namespace hearsay::host::net
