#pragma once

// One end of a TCP connection, as a state machine without I/O. It has Linux's timers, selective
// acknowledgements and Reno's congestion window. It acknowledges each packet at once, and has no Nagle delay.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "host/net/packet.hpp"

namespace hearsay::host::net {

class Tcp {
 public:
  static constexpr std::size_t kBuffer = std::size_t{1}
                                         << 20;  ///< The receive buffer, and the largest send buffer.

  /// The sequence numbers of two connections must differ by at least this.
  static constexpr std::uint64_t kApart = std::uint64_t{1} << 40;

  struct Options {
    bool keeps_alive = false;
    Duration idle = 2 * kHour;  ///< before the first probe
    Duration interval = 75 * kSecond;
    int probes = 9;
    Duration user_timeout = 0;    ///< TCP_USER_TIMEOUT; 0: none
    std::size_t send_buffer = 0;  ///< SO_SNDBUF; 0: it grows with the bytes in flight
  };

  /// `blank` has the addresses of all packets that it sends. A packet carries at most `segment` bytes.
  Tcp(Packet blank, std::uint64_t first_sequence, std::size_t segment);

  // ---- The network.

  /// Call one of these first.
  void connect(Tick now);
  void answer(const Packet& syn, Tick now);

  void receive(const Packet& packet, Tick now);

  /// Call `expire` at the time that `next` returns.
  Tick next() const;
  void expire(Tick now);

  std::vector<Packet> take_packets() { return std::exchange(packets_, {}); }

  // ---- The program.

  /// Takes at most `space` bytes, and returns how many.
  std::size_t write(std::string_view bytes, Tick now);
  std::size_t space() const { return send_buffer() - std::min(send_buffer(), unacknowledged()); }
  std::size_t send_buffer() const { return options_.send_buffer > 0 ? options_.send_buffer : grown_buffer_; }
  std::size_t unacknowledged() const { return unsent_.size() - unsent_from_ + bytes_in_flight_; }

  std::string_view unread() const { return std::string_view(unread_).substr(unread_from_); }
  void read(std::size_t count);

  /// Sends FIN after the last byte.
  void finish(Tick now);

  /// The program closed its socket. That resets the connection if bytes are unread, or if more come.
  void close(Tick now);

  /// Sends RST.
  void abort();

  void set(const Options& options) { options_ = options; }

  enum class State { syn_sent, syn_received, open, time_wait, closed };
  State state() const { return state_; }
  Duration round_trip() const { return round_trip_; }  ///< negative: it is not known yet
  std::size_t segment() const { return segment_; }
  double congestion_window() const { return congestion_window_; }
  bool has_opened() const { return has_opened_; }
  bool is_finished() const { return is_finished_; }
  bool peer_has_finished() const { return peer_has_finished_; }

  /// The errno with which the connection broke, until somebody takes it.
  int error() const { return error_; }
  int take_error() { return std::exchange(error_, 0); }

  /// Forgets a connection that is over.
  void end() { fail(0); }

  /// Whether a SYN is the one that began this connection.
  bool began_with(const Packet& syn) const { return syn.sequence == peer_first_; }

 private:
  /// What was sent, and is not acknowledged.
  struct Segment {
    std::uint64_t sequence = 0;
    std::string bytes = {};
    bool syn = false;
    bool fin = false;
    std::uint64_t order = 0;  // counts transmissions
    Tick first_sent = 0;
    Tick sent = 0;
    bool is_resent = false;
    bool is_selected = false;
    bool is_lost = false;

    std::uint64_t end() const { return sequence + bytes.size() + (syn || fin ? 1 : 0); }
  };

  Packet header() const;
  void send_acknowledgement();
  void send_new(Segment segment, Tick now);
  void transmit(Segment& segment, Tick now);
  void send_what_fits(Tick now);
  void receive_first(const Packet& packet, Tick now);
  void receive_reset(const Packet& packet);
  void receive_acknowledgement(const Packet& packet, Tick now);
  void find_losses(const Packet& packet, std::uint64_t arrived);
  void measure(Duration round_trip);
  void receive_bytes(const Packet& packet);
  void take_in_order(const Packet& packet);
  void end_if_done(Tick now);
  void time_out(Tick now);
  void probe(Tick now);
  Tick next_probe() const;
  Duration timeout() const;
  void fail(int error);

  Packet blank_;
  std::size_t segment_;
  Options options_;
  State state_ = State::closed;
  bool has_opened_ = false;
  bool is_orphan_ = false;  // the program has closed it
  int error_ = 0;
  Tick ends_ = kNever;  // TIME_WAIT ends, or an orphan stops waiting for FIN
  std::vector<Packet> packets_;

  // Sending.
  std::uint64_t first_;
  std::uint64_t next_sequence_;
  std::uint64_t window_end_ = 0;
  std::string unsent_;
  std::size_t unsent_from_ = 0;
  std::deque<Segment> in_flight_;
  std::size_t bytes_in_flight_ = 0;
  std::size_t grown_buffer_ =
      std::min(32 * segment_, kBuffer);  // Linux starts with about 45 KiB on Ethernet.
  std::uint64_t transmissions_ = 0;
  bool is_finished_ = false;
  bool has_sent_fin_ = false;
  double congestion_window_ = 10;  // segments
  double threshold_ = 1e9;
  std::uint64_t recovers_until_ = 0;  // a loss before this sequence number belongs to the last one

  // Timers.
  Duration round_trip_ = -1;
  Duration variation_ = 0;
  int timeouts_ = 0;  // in a row
  Tick resends_ = kNever;
  Tick waits_since_ = 0;  // for an acknowledgement, or for room in the window
  Tick heard_ = 0;
  Tick probed_ = 0;
  int probes_ = 0;  // without an answer

  // Receiving.
  std::uint64_t peer_first_ = 0;
  std::uint64_t expected_ = 0;
  std::uint64_t offered_end_ = 0;
  std::string unread_;
  std::size_t unread_from_ = 0;
  std::map<std::uint64_t, Packet> early_;
  bool peer_has_finished_ = false;
};

}  // namespace hearsay::host::net
