#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::metrics {

class CommitCounter;

struct LatencyQuantile {
  std::string_view name;
  double share;  ///< The quantile, from 0 to 1.
};

/// The quantiles of commit latency that results show.
inline constexpr std::array<LatencyQuantile, 5> kLatencyQuantiles = {
    {{"min", 0}, {"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"max", 1}}};

/// The exact commit latencies of a cluster that is still running, including the versions of external clients.
/// A version counts once it is committed or lost.
class CommitLatencies {
 public:
  /// Adds the versions that were committed or lost since the last call. Always pass the same commit counter.
  void update(const CommitCounter& commit_counter, Tick now);

  /// Returns the quantile `share` of the latencies. Lost versions count as infinitely late. Returns nothing
  /// if the quantile falls on a lost version, or if no version counts yet.
  std::optional<Duration> at(double share) const;

  std::uint64_t committed_within(Duration time) const;
  std::uint64_t committed() const { return committed_within(kNever - 1); }
  std::uint64_t lost() const { return ascending_.size() - committed(); }
  Duration sum() const { return sum_; }  ///< The total latency of the committed versions.

 private:
  std::vector<Duration> ascending_;  // The sorted latencies. A lost version has `kNever`.
  std::vector<VersionIndex> open_;   // The indices below `next_` that are neither committed nor lost yet.
  VersionIndex next_ = 0;
  Duration sum_ = 0;
};

}  // namespace hearsay::metrics
