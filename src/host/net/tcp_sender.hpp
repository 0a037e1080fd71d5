#pragma once

// Splits the bytes that a program writes into TCP segments. A short segment may be held back for more bytes:
// by Nagle's algorithm (RFC 896), by TCP_CORK, or by MSG_MORE.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "host/net/tcp_segment.hpp"

namespace hearsay::host::net {

class TcpSender {
 public:
  /// When a short segment is held back: never, until an acknowledgement (Nagle), or always (corked).
  enum class Waits : std::uint8_t { never, for_acknowledgement, always };

  /// `first` is the sequence number of the SYN, and `max_bytes` is the maximum segment size.
  TcpSender(std::uint64_t first, std::size_t max_bytes) : next_(first + 1), max_bytes_(max_bytes) {}

  void write(std::string_view bytes) { unsent_.push(bytes); }
  void finish() { is_finished_ = true; }
  void discard() { unsent_ = {}; }

  /// Records that the peer has all bytes before `acknowledged`, and accepts `window` more.
  void on_ack(std::uint64_t acknowledged, std::uint32_t window) {
    acknowledged_ = std::max(acknowledged_, acknowledged);
    window_end_ = std::max(window_end_, acknowledged + window);
  }

  /// Returns the next new segment, or nothing if none may be sent now.
  std::optional<Segment> take(Waits waits);

  std::uint64_t next() const { return next_; }
  std::size_t unsent() const { return unsent_.size(); }
  bool is_finished() const { return is_finished_; }
  bool has_sent_fin() const { return has_sent_fin_; }

 private:
  std::uint64_t next_;
  std::size_t max_bytes_;
  ByteQueue unsent_;
  std::uint64_t acknowledged_ = 0;
  std::uint64_t window_end_ = 0;
  std::uint64_t end_of_short_ = 0;
  bool is_finished_ = false;
  bool has_sent_fin_ = false;
};

}  // namespace hearsay::host::net
