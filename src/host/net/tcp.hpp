#pragma once

// One end of a TCP connection, as a state machine without I/O. `Tcp` handles the handshake, probes and
// teardown. `TcpSender`, `TcpReceiver` and `TcpRecovery` do the rest. All follow the defaults of Linux.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "host/net/packet.hpp"
#include "host/net/tcp_receiver.hpp"
#include "host/net/tcp_recovery.hpp"
#include "host/net/tcp_sender.hpp"

namespace hearsay::host::net {

class Tcp {
 public:
  static constexpr Duration kTimeWait = 60 * kSecond;

  /// The minimum distance between the initial sequence numbers of two connections, so that packets of an old
  /// connection can be recognized.
  static constexpr std::uint64_t kApart = std::uint64_t{1} << 40;

  struct Options {
    bool keeps_alive = false;
    Duration idle = 2 * kHour;  ///< The idle time before the first keepalive probe.
    Duration interval = 75 * kSecond;
    int probes = 9;
    Duration user_timeout = 0;       ///< TCP_USER_TIMEOUT, or 0 for none.
    std::size_t send_buffer = 0;     ///< SO_SNDBUF. If 0, the buffer grows with the congestion window.
    std::size_t receive_buffer = 0;  ///< SO_RCVBUF. If 0, the buffer grows with the program's read rate.
    bool has_no_delay = false;       ///< TCP_NODELAY.
    bool is_corked = false;          ///< TCP_CORK.
  };

  /// `blank` is the template for all outgoing packets, and holds the addresses. `segment` is the maximum
  /// segment size. `is_direct` disables Nagle's algorithm and delayed acknowledgements.
  Tcp(Packet blank, std::uint64_t first_sequence, std::size_t segment, bool is_direct);

  // ---- Interface to the network stack.

  /// Sets the round-trip time of earlier connections to the same machine, like Linux's tcp_metrics.
  void recall(Duration round_trip) { recalled_ = round_trip; }

  /// Opens the connection: `connect` actively, and `answer` in response to a SYN. Call one of them first.
  void connect(Tick now);
  void answer(const Packet& syn, Tick now);

  void receive(const Packet& packet, Tick now);

  /// `next` returns when the next timer is due. Call `expire` at that time.
  Tick next() const;
  void expire(Tick now);

  std::vector<Packet> take_packets() { return std::exchange(packets_, {}); }

  // ---- Interface to the socket.

  /// Queues at most `space()` bytes, and returns how many. `more` is MSG_MORE.
  std::size_t write(std::string_view bytes, bool more, Tick now);
  std::size_t space() const { return send_buffer() - std::min(send_buffer(), unacknowledged()); }
  std::size_t send_buffer() const { return options_.send_buffer > 0 ? options_.send_buffer : grown_buffer_; }
  std::size_t unacknowledged() const { return sender_.unsent() + recovery_.bytes(); }

  std::string_view unread() const { return receiver_.unread(); }
  void read(std::size_t count, Tick now);
  std::size_t receive_buffer() const { return receiver_.buffer(); }

  /// Sends a FIN after the last queued byte.
  void finish(Tick now);

  /// Call this when the program closes its socket. The connection is reset if it has unread bytes, or if more
  /// arrive.
  void close(Tick now);

  /// Sends an RST, and closes the connection.
  void abort();

  void set(const Options& options);

  /// Sends the bytes that TCP_CORK or MSG_MORE has held back. With TCP_NODELAY, it sends all other held
  /// bytes, too.
  void flush(Tick now);

  bool has_quick_acknowledgements() const { return receiver_.is_quick(); }
  void set_quick_acknowledgements(bool are_quick, Tick now);

  enum class State { syn_sent, syn_received, open, time_wait, closed };
  State state() const { return state_; }
  /// The smoothed round-trip time. It is negative until the first sample.
  Duration round_trip() const { return recovery_.round_trip().smoothed(); }
  std::size_t segment() const { return segment_; }
  std::int64_t congestion_window() const { return recovery_.window(); }
  /// The next sequence number to receive. All earlier bytes have arrived.
  std::uint64_t expected() const { return receiver_.expected(); }
  Tick last_received() const { return last_received_; }  ///< When the peer's last packet arrived.
  bool has_opened() const { return has_opened_; }
  bool is_finished() const { return sender_.is_finished(); }
  bool peer_has_finished() const { return receiver_.is_finished(); }

  /// Whether the connection still occupies its local port. In this implementation, both sides enter
  /// `time_wait`. On Linux only the side that closed first does, so only that side keeps its port.
  bool holds_port() const { return state_ == State::time_wait ? has_closed_first_ : state_ != State::closed; }

  /// The errno with which the connection failed. It is 0 if there is none, or after `take_error`.
  int error() const { return error_; }
  int take_error() { return std::exchange(error_, 0); }

  /// Closes the connection silently, without a packet or an error.
  void end() { fail(0); }

  /// Whether `syn` is the SYN that opened this connection, or a copy of it.
  bool began_with(const Packet& syn) const { return syn.sequence == peer_first_; }

 private:
  void send(const Segment& segment, Tick now);
  void send_acknowledgement(Tick now);
  void send_syn(Tick now);
  void send_what_is_due(Tick now, bool pushes = false);
  void receive_first(const Packet& packet, Tick now);
  void receive_reset(const Packet& packet);
  void receive_acknowledgement(const Packet& packet, Tick now);
  void end_if_done(Tick now);
  void recover(Tick now);
  bool has_tried_enough(Tick now) const;
  Tick next_probe() const;
  void probe(Tick now);
  void fail(int error);
  Tick user_deadline() const;

  Packet packet_template_;
  std::size_t segment_;
  bool is_direct_;
  Options options_;
  State state_ = State::closed;
  bool has_opened_ = false;
  bool is_orphan_ = false;  // Whether the program has closed the socket.
  bool has_closed_first_ = false;
  int error_ = 0;
  std::vector<Packet> packets_;

  std::uint64_t first_;
  std::uint64_t peer_first_ = 0;
  TcpSender sender_;
  TcpReceiver receiver_;
  TcpRecovery recovery_;
  Duration recalled_ = 0;
  bool awaits_more_ = false;  // Whether the last write had MSG_MORE.
  std::size_t grown_buffer_;

  Tick ends_ = kNever;    // When TIME_WAIT ends, or an orphan stops waiting for the peer's FIN.
  Tick waits_since_ = 0;  // When the wait for an acknowledgement, or for the peer's window, began.
  Tick last_received_ = 0;
  Tick probed_ = 0;
  int probes_ = 0;         // The number of unanswered probes.
  int window_probes_ = 0;  // The number of zero-window probes since data was last sent.
};

}  // namespace hearsay::host::net
