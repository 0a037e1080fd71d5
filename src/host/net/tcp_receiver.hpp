#pragma once

// Puts the bytes that arrive in order, and decides when to acknowledge them: RFC 1122, with Linux's quick
// acknowledgements.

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

  /// The program reads.
  std::string_view unread() const { return unread_.view(); }
  void read(std::size_t count, Tick now);

  /// SO_RCVBUF; 0 lets the buffer grow.
  void fix_buffer(std::size_t size) { buffer_.fix(size); }
  std::size_t buffer() const { return buffer_.size(); }

  /// TCP_QUICKACK. As in Linux, it lasts only until the traffic suggests the other mode.
  void set_quick(bool is_quick, Tick now);
  bool is_quick() const { return !is_interactive_; }

  /// When an acknowledgement must leave, unless another packet has taken it along.
  Tick due() const { return due_; }
  void hurry(Tick now) { due_ = due_ == kNever ? kNever : now; }

  /// Call this if that time has come by a timer.
  void expire(const RoundTrip& round_trip);

  /// Puts the acknowledgement into a packet that leaves.
  void acknowledge(Packet& packet, Tick now);

  std::uint64_t expected() const { return expected_; }  ///< 0 before the SYN
  bool is_finished() const { return is_finished_; }

 private:
  static constexpr Duration kMinDelay = 40 * kMillisecond;
  static constexpr Duration kMaxDelay = 200 * kMillisecond;
  static constexpr int kMaxQuick = 16;

  void take(const Packet& packet);
  void learn_pace(std::size_t bytes, Tick now, const RoundTrip& round_trip);
  void acknowledge_if_read(Tick now);
  std::size_t room() const;
  std::size_t offered() const { return offered_end_ - std::min(offered_end_, expected_); }

  std::uint64_t expected_ = 0;
  ByteQueue unread_;
  ReceiveBuffer buffer_;
  std::map<std::uint64_t, Packet> early_;
  bool is_finished_ = false;

  // What the next acknowledgement says, and what the last one has said.
  Tick echo_ = 0;
  bool has_duplicate_ = false;
  std::uint64_t acknowledged_ = 0;
  std::uint64_t offered_end_ = 0;

  Tick due_ = kNever;
  Duration delay_ = 0;  // It is 0 until the first bytes have come.
  Tick last_bytes_ = 0;
  int quick_left_ = 0;
  bool is_interactive_ =
      false;  // The program answers soon, so its answer can take the acknowledgement along.
  std::size_t full_size_ = 536;  // of the other side's segments, as far as it is known
  int short_segments_ = 0;       // since the last acknowledgement
};

}  // namespace hearsay::host::net
