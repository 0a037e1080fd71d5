#pragma once

// One end of a TCP connection, as a state machine without I/O. This file opens, probes and ends it. The
// sender, the receiver and the recovery do the rest, as Linux does by default.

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

  /// The sequence numbers of two connections must differ by at least this.
  static constexpr std::uint64_t kApart = std::uint64_t{1} << 40;

  struct Options {
    bool keeps_alive = false;
    Duration idle = 2 * kHour;  ///< before the first probe
    Duration interval = 75 * kSecond;
    int probes = 9;
    Duration user_timeout = 0;       ///< TCP_USER_TIMEOUT; 0: none
    std::size_t send_buffer = 0;     ///< SO_SNDBUF; 0: it grows with the congestion window
    std::size_t receive_buffer = 0;  ///< SO_RCVBUF; 0: it grows while the program reads
    bool has_no_delay = false;       ///< TCP_NODELAY
    bool is_corked = false;          ///< TCP_CORK
  };

  /// `blank` has the addresses of all packets that it sends. A packet carries at most `segment` bytes. If
  /// the connection `is_direct`, neither a short segment nor an acknowledgement waits.
  Tcp(Packet blank, std::uint64_t first_sequence, std::size_t segment, bool is_direct);

  // ---- The network.

  /// The round-trip time of earlier connections to that machine, which Linux keeps as tcp_metrics.
  void recall(Duration round_trip) { recalled_ = round_trip; }

  /// Call one of these first.
  void connect(Tick now);
  void answer(const Packet& syn, Tick now);

  void receive(const Packet& packet, Tick now);

  /// Call `expire` at the time that `next` returns.
  Tick next() const;
  void expire(Tick now);

  std::vector<Packet> take_packets() { return std::exchange(packets_, {}); }

  // ---- The program.

  /// Takes at most `space` bytes, and returns how many. `more` is MSG_MORE.
  std::size_t write(std::string_view bytes, bool more, Tick now);
  std::size_t space() const { return send_buffer() - std::min(send_buffer(), unacknowledged()); }
  std::size_t send_buffer() const { return options_.send_buffer > 0 ? options_.send_buffer : grown_buffer_; }
  std::size_t unacknowledged() const { return sender_.unsent() + recovery_.bytes(); }

  std::string_view unread() const { return receiver_.unread(); }
  void read(std::size_t count, Tick now);
  std::size_t receive_buffer() const { return receiver_.buffer(); }

  /// Sends FIN after the last byte.
  void finish(Tick now);

  /// The program closed its socket. That resets the connection if bytes are unread, or if more come.
  void close(Tick now);

  /// Sends RST.
  void abort();

  void set(const Options& options);

  /// Sends what a cork or MSG_MORE has held back, and with TCP_NODELAY all else.
  void flush(Tick now);

  bool has_quick_acknowledgements() const { return receiver_.is_quick(); }
  void set_quick_acknowledgements(bool are_quick, Tick now);

  enum class State { syn_sent, syn_received, open, time_wait, closed };
  State state() const { return state_; }
  Duration round_trip() const {
    return recovery_.round_trip().smoothed();
  }  ///< negative: it is not known yet
  std::size_t segment() const { return segment_; }
  std::int64_t congestion_window() const { return recovery_.window(); }
  std::uint64_t expected() const { return receiver_.expected(); }  ///< It has all bytes before this one.
  Tick last_received() const { return last_received_; }            ///< when the other side last sent a packet
  bool has_opened() const { return has_opened_; }
  bool is_finished() const { return sender_.is_finished(); }
  bool peer_has_finished() const { return receiver_.is_finished(); }

  /// Both sides pass through `time_wait` here. But Linux frees the port of the side that has closed second.
  bool holds_port() const { return state_ == State::time_wait ? has_closed_first_ : state_ != State::closed; }

  /// The errno with which the connection broke, until somebody takes it.
  int error() const { return error_; }
  int take_error() { return std::exchange(error_, 0); }

  /// Forgets a connection that is over.
  void end() { fail(0); }

  /// Whether a SYN is the one that began this connection.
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

  Packet blank_;
  std::size_t segment_;
  bool is_direct_;
  Options options_;
  State state_ = State::closed;
  bool has_opened_ = false;
  bool is_orphan_ = false;  // the program has closed it
  bool has_closed_first_ = false;
  int error_ = 0;
  std::vector<Packet> packets_;

  std::uint64_t first_;
  std::uint64_t peer_first_ = 0;
  TcpSender sender_;
  TcpReceiver receiver_;
  TcpRecovery recovery_;
  Duration recalled_ = 0;
  bool awaits_more_ = false;  // by MSG_MORE
  std::size_t grown_buffer_;

  Tick ends_ = kNever;    // TIME_WAIT ends, or an orphan stops waiting for FIN
  Tick waits_since_ = 0;  // for an acknowledgement, or for room in the window
  Tick last_received_ = 0;
  Tick probed_ = 0;
  int probes_ = 0;         // without an answer
  int window_probes_ = 0;  // since the last bytes have left
};

}  // namespace hearsay::host::net
