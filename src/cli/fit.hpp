#pragma once

// Whether a simulation fits in memory. Its needs depend on the protocol, the faults and the latencies. So
// Hearsay measures them among fewer nodes, and scales the result up.

#include <cstdint>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

struct Fit {
  bool with_events = false;  ///< an observer will ask for events, which needs more memory
  bool quiet = true;         ///< false: a terminal shows a line while Hearsay measures
};

/// Returns how many simulations of `scenario` fit in memory at the same time: 1 to `most`. Throws CannotRun
/// if not even one fits, and Interrupted if the user interrupts. Do not call this while other threads work.
/// Also calls `end_when_memory_runs_out`, since an estimate can be too low.
std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t most, Fit how = {});

/// For dry runs: throws CannotRun if one of the scenarios is a simulation that does not fit in memory.
void check_that_all_fit(const std::vector<const scenario::Scenario*>& scenarios);

}  // namespace hearsay::cli
