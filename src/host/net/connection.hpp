#pragma once

#include <cstddef>
#include <optional>

#include "base/time.hpp"
#include "host/net/pieces.hpp"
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
  WriterRole writer = WriterRole::none;  ///< For the packets that this end sends.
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
    bool is_at_end = false;
    Tcp::State state = Tcp::State::syn_sent;
  } seen = {};

  // The program's latest activity on the connection.
  bool has_sent_last = false;  ///< Whether the program has received nothing since its last send.
  /// When the program began to wait for data without a timeout. `kNever` if it has sent or received since.
  Tick waits_since = kNever;

  Pieces pieces = {};

  /// Set once a proxy has taken over the connection: see `Stack::intercept`. It holds the proxy's response
  /// until that is sent.
  std::optional<std::string> proxy_response = {};

  /// `readable` returns the bytes that the program can read now, and `is_at_end` whether the peer's FIN
  /// follows them.
  std::string_view readable() const { return tcp.unread().substr(0, tcp.unread().size() - pieces.held()); }
  bool is_at_end() const { return tcp.peer_has_finished() && pieces.held() == 0; }

  bool is_writable() const { return tcp.space() >= tcp.send_buffer() / 3; }
  bool is_over() const {
    return (tcp.state() == Tcp::State::closed || tcp.state() == Tcp::State::time_wait) && pieces.held() == 0;
  }
};

}  // namespace hearsay::host::net
