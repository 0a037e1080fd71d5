#pragma once

#include <cstddef>
#include <optional>

#include "base/time.hpp"
#include "host/net/port_claim.hpp"
#include "host/net/tcp.hpp"

namespace hearsay::host::net {

class Socket;

/// A TCP connection of a machine. It may begin before its socket exists, and outlive it.
struct Connection {
  Tcp tcp;
  Address local;
  Address remote;
  bool is_of_client = false;
  Socket* socket = nullptr;
  bool seeks_listener = false;  ///< the other side began it, and it is not open yet
  Tick timer = kNever;          ///< as the stack knows it

  /// Since a program has got its socket. It counts while `tcp` holds the port.
  std::optional<PortClaim> claim = {};

  /// What the socket was last told.
  struct Seen {
    std::size_t unread = 0;
    bool is_writable = true;
    bool peer_has_finished = false;
    Tcp::State state = Tcp::State::syn_sent;
  } seen = {};

  // What its program has done last.
  bool has_sent_last = false;  ///< It has received nothing since it last sent.
  Tick waits_since = kNever;  ///< It has found nothing to read then, and has neither sent nor received since.

  bool is_writable() const { return tcp.space() >= tcp.send_buffer() / 3; }
  bool is_over() const { return tcp.state() == Tcp::State::closed || tcp.state() == Tcp::State::time_wait; }
};

}  // namespace hearsay::host::net
