#pragma once

// Runs the engines in turns. Each run has its own process on one core.

#include <cstdint>
#include <vector>

#include "tools/bench/sim/contestant.hpp"

namespace hearsay::bench::sim {

struct Plan {
  std::vector<std::uint32_t> nodes = {10, 100, 1'000, 100'000, 1'000'000, 10'000'000};
  std::uint32_t runs = 7;
  std::uint32_t total_nodes = 1'000'000;  ///< a run has as many seeds as give this many nodes in all
  bool brief = false;                     ///< leaves out what takes long and is run only once
};

/// Runs the plan. Prints one table of medians for each size to stdout, then the performance limits. Throws
/// std::runtime_error when a run fails.
void run_plan(const Plan& plan);

/// One run in this process, for run_plan: prints its sample to stdout.
void run_one(const std::string& engine, const Work& work);

}  // namespace hearsay::bench::sim
