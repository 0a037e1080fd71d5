#pragma once

// TCP's loss recovery. It keeps the unacknowledged segments, and decides when to retransmit them: by RACK and
// the tail loss probe (both RFC 8985), and by the retransmission timeout.

#include <cstddef>
#include <cstdint>
#include <deque>

#include "base/time.hpp"
#include "host/net/packet.hpp"
#include "host/net/tcp_congestion.hpp"
#include "host/net/tcp_round_trip.hpp"
#include "host/net/tcp_segment.hpp"

namespace hearsay::host::net {

/// A function that returns a segment has already recorded it as sent, so the caller must send it.
class TcpRecovery {
 public:
  explicit TcpRecovery(std::size_t max_bytes) : max_bytes_(max_bytes) {}

  /// Whether the congestion window allows another segment.
  bool has_room() const { return in_flight() < window_.size(); }
  const Segment& send_new(Segment segment, Tick now);

  /// Returns the first lost segment for retransmission. Returns null if there is none, or if the window is
  /// full.
  const Segment* resend_lost(Tick now);
  const Segment& resend_syn(Tick now);

  /// Processes the acknowledgement in `packet`. Returns whether it acknowledges new data.
  bool acknowledge(const Packet& packet, Tick now);

  /// The purposes of the connection's single loss timer: RACK's reordering window, the tail loss probe, and
  /// the retransmission timeout.
  enum class Timer : std::uint8_t { reordering, probe, timeout };
  Timer timer() const { return timer_; }
  Tick next() const { return next_; }

  /// When `next()` is reached, call `end_reordering`, `probe` or `time_out`, as `timer()` says. Then send the
  /// segments from `resend_lost`.
  void end_reordering(Tick now);
  const Segment& time_out(Tick now, bool backs_off);

  /// `probe` returns the tail loss probe: `fresh` if there is new data, and otherwise the last segment again.
  /// It returns null while an earlier probe is unacknowledged, that is, unless `may_probe()`.
  bool may_probe() const { return probe_end_ == 0; }
  const Segment* probe(Segment* fresh, Tick now);

  void recall(Duration round_trip) { round_trip_.recall(round_trip); }
  void discard();

  bool is_empty() const { return segments_.empty(); }
  std::size_t bytes() const { return bytes_; }
  int timeouts() const { return timeouts_; }  ///< The number of consecutive retransmission timeouts.
  const RoundTrip& round_trip() const { return round_trip_; }
  std::int64_t window() const { return window_.size(); }

 private:
  enum class State : std::uint8_t { open, recovery, loss };

  /// What one acknowledgement has reported.
  struct News {
    bool advances = false;
    std::int64_t delivered = 0;
    Tick sent = kNever;  // The earliest send time that gives a valid round-trip sample, or `kNever`.
  };

  /// The number of segments in flight.
  std::int64_t in_flight() const { return std::ssize(segments_) - selected_ - lost_; }
  void set_lost(Segment& segment, bool is_lost);
  const Segment& transmit(Segment& segment, Tick now);
  const Segment& resend(std::size_t index, Tick now);
  News take_acknowledged(const Packet& packet, Tick now);
  void take_selected(const Packet& packet, Tick now, News& news);
  void note_arrival(const Segment& segment, Tick now);
  void process_probe_ack(const Packet& packet, const News& news);
  void end_episode(const Packet& packet, const News& news);
  bool find_losses(Tick now);
  void begin_episode(State state);
  void set_timer(Timer timer, Tick at);
  void restart_timeout(Tick now);
  bool schedule_probe(Tick now, Tick timeout);

  std::size_t max_bytes_;
  std::deque<Segment> segments_;
  std::size_t bytes_ = 0;
  std::int64_t selected_ = 0;  // The numbers of SACKed and of lost segments. No segment is both.
  std::int64_t lost_ = 0;
  std::uint64_t transmissions_ = 0;
  std::uint64_t end_ = 0;  // The sequence number that follows all sent data.
  Tick last_sent_ = 0;
  RoundTrip round_trip_;
  CongestionWindow window_;

  // State for the current round trip, which ends when all data that was sent before it began is acknowledged.
  std::uint64_t round_end_ = 0;
  std::int64_t used_ = 0;
  std::uint64_t used_until_ = 0;

  Timer timer_ = Timer::timeout;
  Tick next_ = kNever;
  int timeouts_ = 0;
  std::uint64_t probe_end_ = 0;
  bool has_probed_by_resending_ = false;

  // RACK: the `Segment::order` of the latest transmission that is known to have arrived, and its round-trip
  // time.
  std::uint64_t arrived_ = 0;
  Duration time_of_arrived_ = 0;

  // State for the recovery episode, which begins with a loss and ends when all data that was sent before the
  // loss is acknowledged.
  State state_ = State::open;
  std::uint64_t episode_end_ = 0;
  Tick first_resent_ = kNever;
  int needed_resends_ = 0;  // The retransmissions that the peer has not reported as duplicates.
};

}  // namespace hearsay::host::net
