#pragma once

// Estimates whether a simulation fits in memory. Its memory use depends on the protocol, the faults and the
// latencies, so no formula predicts it. Instead, Hearsay runs scaled-down copies of the simulation ("trials")
// and extrapolates from their peak memory.

#include <cstdint>

#include "runner/progress.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// The facts about a job, besides its scenario, that `runs_that_fit` needs.
struct MemoryFitOptions {
  std::uint32_t runs = 1;          ///< The total number of runs. The results of all of them stay in memory.
  bool with_events = false;        ///< Whether an observer will request events, which needs more memory.
  Listener* listener = &nobody();  ///< Receives a progress message while the trials run.
};

/// Returns how many simulations of `scenario` fit in memory at the same time, from 1 to `max`. Throws
/// `CannotRun` if not even one fits, and `Interrupted` if the user interrupts. It may fork, so do not call it
/// while other threads are working. It also calls `end_when_memory_runs_out`, since the estimate can be too
/// low.
std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t max, MemoryFitOptions how = {});

}  // namespace hearsay::runner
