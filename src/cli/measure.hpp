#pragma once

// Runs scenarios. All commands use these functions.

#include <cstdint>
#include <string>
#include <vector>

#include "runner/repeat.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Wraps `run` to note the facts of each run for the expectations. The user asked for the first `asked` runs
/// of `scenario`; the others were added.
runner::Run noting_facts(runner::Run run, const scenario::Scenario& scenario, std::uint32_t asked);

/// Runs a scenario `runs` times, each with its own seed, and merges the runs. Up to `jobs` go in parallel if
/// that does not change the results. Throws what a run threw. Returns nothing if interrupted. Unless `quiet`,
/// shows a progress line that names `what`.
std::optional<measure::Outcome> measure(const scenario::Scenario& scenario, std::uint32_t runs,
                                        std::uint32_t jobs, bool quiet, const std::string& what = "");

struct Pair {
  measure::Outcome older;
  measure::Outcome newer;
};
/// The same for two programs. They take turns, seed by seed, so that changes in the machine's load affect
/// both.
std::optional<Pair> measure_both(const scenario::Scenario& older, const scenario::Scenario& newer,
                                 std::uint32_t runs, std::uint32_t jobs, bool quiet,
                                 const std::string& what = "");

/// A notice of how long the scenarios in real time will take. Empty if there is none.
std::string real_time_notice(const std::vector<const scenario::Scenario*>& scenarios, std::uint32_t runs);

}  // namespace hearsay::cli
