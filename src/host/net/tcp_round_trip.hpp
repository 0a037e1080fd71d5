#pragma once

// Estimates the round-trip time of a TCP connection, and derives the retransmission timeout from it (RFC
// 6298).

#include <algorithm>
#include <cstdlib>

#include "base/time.hpp"

namespace hearsay::host::net {

class RoundTrip {
 public:
  static constexpr Duration kFirstTimeout = kSecond;
  static constexpr Duration kMinTimeout = 200 * kMillisecond;
  static constexpr Duration kMaxTimeout = 120 * kSecond;

  bool is_known() const { return smoothed_ >= 0; }
  Duration smoothed() const { return smoothed_; }  ///< Negative until the first sample.
  Duration shortest() const { return shortest_; }
  Duration timeout() const { return timeout_; }

  void back_off() { timeout_ = std::min(2 * timeout_, kMaxTimeout); }

  /// Raises the timeout until the next sample if `earlier`, the round-trip time of previous connections, is
  /// longer than the estimate. A sample from the handshake alone is unreliable.
  void recall(Duration earlier) {
    if (earlier > smoothed_) timeout_ = std::min(earlier + std::max(2 * earlier, kMinTimeout), kMaxTimeout);
  }

  /// Adds a round-trip sample. The timeout is the smoothed time plus a margin for its variance. Unlike the
  /// RFC, Linux applies `kMinTimeout` to that margin, and not to the whole timeout. A sample below the
  /// average hardly widens the margin, and the margin narrows only at the end of a round trip (`ends_round`).
  void measure(Duration sample, bool ends_round) {
    shortest_ = std::min(shortest_, sample);
    if (is_known()) {
      const Duration error = std::abs(sample - smoothed_) - spread_ / 4;
      spread_ += sample < smoothed_ && error > 0 ? error / 8 : error;
      smoothed_ += (sample - smoothed_) / 8;
    } else {
      spread_ = 2 * sample;
      smoothed_ = sample;
    }
    widest_ = std::max(widest_, spread_);
    margin_ = std::max(margin_, widest_);
    if (ends_round) {
      margin_ -= (margin_ - widest_) / 4;
      widest_ = kMinTimeout;
    }
    timeout_ = std::min(smoothed_ + margin_, kMaxTimeout);
  }

 private:
  Duration smoothed_ = -1;
  Duration shortest_ = kNever;
  Duration spread_ = 0;            // Four times the mean deviation.
  Duration widest_ = kMinTimeout;  // The largest `spread_` in this round trip.
  Duration margin_ = kMinTimeout;
  Duration timeout_ = kFirstTimeout;
};

}  // namespace hearsay::host::net
