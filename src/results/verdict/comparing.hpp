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

/// How many parts of the error these figures can need.
std::size_t count_compared(const Figures& before);

/// Returns each comparison. See `changes` for `error`.
std::vector<Change> compare_figures(const Figures& before, const Figures& now, double error,
                                    bool judges_traffic, const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
