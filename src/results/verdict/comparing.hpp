#pragma once

// The tests behind change.hpp: they hold the figures of two sides against each other.

#include <utility>
#include <vector>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

inline constexpr double kShareThatMatters = 0.001;
inline constexpr double kLatencyThatMatters = 1.1;
inline constexpr double kMessagesThatMatter = 1.01;
inline constexpr std::pair<const char*, double> kPace[] = {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}};

/// A count of good results in each run of both sides, and the count of a perfect run.
struct Share {
  std::string subject;
  const Figures::Row* before;
  const Figures::Row* now;
  std::uint64_t most_before;
  std::uint64_t most_now;
};

/// Returns the commits, the nodes reached and the acknowledged writes, as far as both sides have them.
std::vector<Share> shares_of(const Figures& before, const Figures& now);

/// Returns the same for the bounds of expectations.
std::vector<Share> bounds_of(const Figures& before, const Figures& now);

/// Returns the subject of the commits within this time.
std::string subject_within(Duration time);

/// Compares built-in nodes, whose runs are pairs. See `changes` for `error`.
std::vector<Change> compare_pairs(const Figures& before, const Figures& now, double error,
                                  bool judges_messages);

/// Compares programs by the rule of sequential.hpp.
std::vector<Change> compare_programs(const Figures& before, const Figures& now, double error,
                                     bool judges_traffic, bool judges_messages);

}  // namespace hearsay::verdict
