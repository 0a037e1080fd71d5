#pragma once

#include <algorithm>
#include <functional>

#include "base/time.hpp"

namespace hearsay::harness {

/// A timeout for the response of a program. While the program keeps using the CPU it is only slow, for
/// example on a busy machine, so the timeout is extended up to ten times `max`.
class Timeout {
 public:
  Timeout(Duration max, Tick now) : ends_(now + max), gives_up_(now + 10 * max) {}

  /// Whether the timeout has expired. `work` returns the total CPU time that the program has used.
  bool is_over(Tick now, const std::function<Duration()>& work) {
    if (now >= next_poll_) {
      const Duration used = work();
      works_ = used - used_ >= kWork;
      used_ = used;
      next_poll_ = now + kPollPeriod;
    }
    return now >= gives_up_ || (now >= ends_ && !works_);
  }

  /// When `is_over` should next be called.
  Tick next() const { return works_ ? std::min(next_poll_, gives_up_) : ends_; }

 private:
  static constexpr Duration kPollPeriod = 2 * kSecond;
  static constexpr Duration kWork = 50 * kMillisecond;

  Tick ends_;
  Tick gives_up_;
  Tick next_poll_ = -kHour;
  Duration used_ = 0;
  bool works_ = true;
};

}  // namespace hearsay::harness
