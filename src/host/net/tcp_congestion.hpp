#pragma once

// TCP's congestion window: how many segments may be in flight. It grows as in Reno (RFC 5681). After a loss,
// it shrinks by CUBIC's factor (RFC 9438), using proportional rate reduction (RFC 6937).

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace hearsay::host::net {

class CongestionWindow {
 public:
  std::int64_t size() const { return static_cast<std::int64_t>(size_); }

  /// Grows the window for `delivered` newly acknowledged segments, but only if it is being used. `used` is
  /// the largest number of segments in flight during this round trip.
  void grow(std::int64_t delivered, std::int64_t used) {
    const auto more = static_cast<double>(delivered);
    if (size_ < threshold_ && size() < 2 * used)
      size_ = std::min(size_ + more, threshold_);
    else if (size() <= used)
      size_ += more / std::floor(size_);
  }

  /// Halves the window for each of the `timeouts` retransmission timeouts that the connection was idle (RFC
  /// 2861).
  void restart(std::int64_t timeouts) {
    for (; timeouts > 0 && size_ > kFirst; --timeouts) size_ = std::max(size_ / 2, kFirst);
  }

  /// `note_loss` lowers the slow start threshold after a loss. `undo` reverts that if the loss was spurious.
  void note_loss() {
    size_before_ = std::floor(size_);
    threshold_before_ = threshold_;
    threshold_ = std::max(std::floor(kDecrease * size_before_), 2.0);
    delivered_ = sent_ = 0;
  }
  void undo() {
    size_ = std::max(size_, size_before_);
    threshold_ = threshold_before_;
  }

  /// Sets the window during fast recovery. Both counts are in segments. `is_progressing` may allow one extra
  /// segment.
  void reduce(std::int64_t delivered, std::int64_t segments_in_flight, bool is_progressing) {
    delivered_ += delivered;
    const std::int64_t room = static_cast<std::int64_t>(threshold_) - segments_in_flight;
    const auto share =
        static_cast<std::int64_t>(std::ceil(threshold_ * static_cast<double>(delivered_) / size_before_));
    const std::int64_t allowed =
        room < 0 ? share - sent_
                 : std::min(room, std::max(delivered_ - sent_, delivered) + (is_progressing ? 1 : 0));
    set(segments_in_flight + std::max<std::int64_t>(allowed, sent_ == 0 ? 1 : 0));
  }
  void count_sent() { ++sent_; }
  void end_reduction() { size_ = threshold_; }

  void set(std::int64_t size) { size_ = static_cast<double>(size); }

 private:
  static constexpr double kFirst = 10;  // The initial window (RFC 6928).
  static constexpr double kDecrease = 0.7;

  double size_ = kFirst;
  double threshold_ = 1e9;

  // The window and the threshold before the last loss, and the segments delivered and sent since then.
  double size_before_ = kFirst;
  double threshold_before_ = 1e9;
  std::int64_t delivered_ = 0;
  std::int64_t sent_ = 0;
};

}  // namespace hearsay::host::net
