#pragma once

// The receiving half of a TCP connection. It reassembles the stream, and decides when to acknowledge it:
// delayed as in RFC 1122, with Linux's quick acknowledgements.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "base/time.hpp"
#include "host/net/packet.hpp"
#include "host/net/tcp_receive_buffer.hpp"
#include "host/net/tcp_round_trip.hpp"
#include "host/net/tcp_segment.hpp"

namespace hearsay::host::net {

class TcpReceiver {
 public:
  explicit TcpReceiver(std::size_t segment) : buffer_(segment) {}

  void begin(const Packet& syn);
  void receive(const Packet& packet, Tick now, const RoundTrip& round_trip);

  /// The bytes that the program can read, and the call that consumes `count` of them.
  std::string_view unread() const { return unread_.view(); }
  void read(std::size_t count, Tick now);

  /// Sets SO_RCVBUF. A size of 0 lets the buffer grow.
  void fix_buffer(std::size_t size) { buffer_.fix(size); }
  std::size_t buffer() const { return buffer_.size(); }

  /// Sets TCP_QUICKACK. As in Linux, the setting lasts only until the traffic suggests the other mode.
  void set_quick(bool is_quick, Tick now);
  bool is_quick() const { return !is_interactive_; }

  /// When the pending acknowledgement must be sent, unless a data packet carries it earlier. `kNever` if none
  /// is pending.
  Tick due() const { return due_; }
  void hurry(Tick now) { due_ = due_ == kNever ? kNever : now; }

  /// Call this when the delayed acknowledgement timer, `due()`, has expired.
  void expire(const RoundTrip& round_trip);

  /// Fills in the acknowledgement, the window and the SACK blocks of an outgoing packet.
  void acknowledge(Packet& packet, Tick now);

  /// The next sequence number to receive, or 0 before the SYN.
  std::uint64_t expected() const { return expected_; }
  bool is_finished() const { return is_finished_; }

 private:
  static constexpr Duration kMinDelay = 40 * kMillisecond;
  static constexpr Duration kMaxDelay = 200 * kMillisecond;
  static constexpr int kMaxQuick = 16;

  void take(const Packet& packet);
  void adapt_ack_delay(std::size_t bytes, Tick now, const RoundTrip& round_trip);
  void acknowledge_if_read(Tick now);
  std::size_t room() const;
  std::size_t offered() const { return offered_end_ - std::min(offered_end_, expected_); }

  std::uint64_t expected_ = 0;
  ByteQueue unread_;
  ReceiveBuffer buffer_;
  std::map<std::uint64_t, Packet> early_;
  bool is_finished_ = false;

  // `echo_` and `has_duplicate_` are the timestamp to echo and the D-SACK flag for the next acknowledgement.
  // `acknowledged_` and `offered_end_` are the acknowledgement number and the end of the window in the last
  // one.
  Tick echo_ = 0;
  bool has_duplicate_ = false;
  std::uint64_t acknowledged_ = 0;
  std::uint64_t offered_end_ = 0;

  Tick due_ = kNever;
  Duration delay_ = 0;  // The delayed acknowledgement timeout. It is 0 until the first bytes arrive.
  Tick last_bytes_ = 0;
  int quick_left_ = 0;
  // Whether the program usually replies quickly, so that its reply can carry the acknowledgement.
  bool is_interactive_ = false;
  std::size_t full_size_ = 536;  // The estimate of the peer's maximum segment size.
  int short_segments_ = 0;       // The number of short segments since the last acknowledgement.
};

}  // namespace hearsay::host::net
