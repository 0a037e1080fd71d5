#pragma once

// How many segments may be under way. The window grows as in Reno (RFC 5681). After a loss, it shrinks by
// CUBIC's factor (RFC 9438), and in proportion to what arrives (RFC 6937).

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace hearsay::host::net {

class CongestionWindow {
 public:
  std::int64_t size() const { return static_cast<std::int64_t>(size_); }

  /// Only a window that is in use grows. `used` is the most that was under way in this round.
  void grow(std::int64_t delivered, std::int64_t used) {
    const auto more = static_cast<double>(delivered);
    if (size_ < threshold_ && size() < 2 * used)
      size_ = std::min(size_ + more, threshold_);
    else if (size() <= used)
      size_ += more / std::floor(size_);
  }

  /// A connection has been idle for so many timeouts: RFC 2861.
  void restart(std::int64_t timeouts) {
    for (; timeouts > 0 && size_ > kFirst; --timeouts) size_ = std::max(size_ / 2, kFirst);
  }

  /// Lowers the threshold after a loss. `undo` takes that back.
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

  /// Sets the window during a recovery. If it `is_progressing`, that may send one more segment.
  void reduce(std::int64_t delivered, std::int64_t in_flight_bytes, bool is_progressing) {
    delivered_ += delivered;
    const std::int64_t room = static_cast<std::int64_t>(threshold_) - in_flight_bytes;
    const auto share =
        static_cast<std::int64_t>(std::ceil(threshold_ * static_cast<double>(delivered_) / size_before_));
    const std::int64_t allowed =
        room < 0 ? share - sent_
                 : std::min(room, std::max(delivered_ - sent_, delivered) + (is_progressing ? 1 : 0));
    set(in_flight_bytes + std::max<std::int64_t>(allowed, sent_ == 0 ? 1 : 0));
  }
  void count_sent() { ++sent_; }
  void end_reduction() { size_ = threshold_; }

  void set(std::int64_t size) { size_ = static_cast<double>(size); }

 private:
  static constexpr double kFirst = 10;  // RFC 6928
  static constexpr double kDecrease = 0.7;

  double size_ = kFirst;
  double threshold_ = 1e9;

  // Before and since the last loss.
  double size_before_ = kFirst;
  double threshold_before_ = 1e9;
  std::int64_t delivered_ = 0;
  std::int64_t sent_ = 0;
};

}  // namespace hearsay::host::net
