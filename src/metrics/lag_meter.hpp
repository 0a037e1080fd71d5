#pragma once

#include <array>
#include <cstdint>

#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// A constant-size histogram of how late the events of a live run were. Quantiles are exact below 128 us.
/// Above that, they are at most 1.6% too high, and never too low. The maximum is exact.
class LagMeter {
 public:
  /// Records that something happened `late` after it was due. A negative value counts as 0.
  void add(Duration late);

  DurationQuantiles lag() const;
  Duration max() const { return max_; }

 private:
  static constexpr unsigned kSubBits = 6;
  static constexpr std::size_t kBuckets = (64 - kSubBits) << kSubBits;

  static std::size_t bucket(std::uint64_t late);
  static Duration upper_end(std::size_t bucket);
  Duration quantile(double share) const;

  std::array<std::uint64_t, kBuckets> counts_ = {};
  std::uint64_t total_ = 0;
  Duration max_ = 0;
};

}  // namespace hearsay::metrics
