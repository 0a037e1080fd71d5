#pragma once

// Whether a simulation fits in memory. Its needs depend on the protocol, the faults and the latencies. So
// Hearsay runs trials, which are smaller copies of the simulation, and scales their memory up.

#include <cstdint>

#include "runner/progress.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

struct MemoryFit {
  std::uint32_t runs = 1;          ///< how many runs there are; Hearsay keeps the results of all
  bool with_events = false;        ///< an observer will ask for events, which needs more memory
  Listener* listener = &nobody();  ///< hears that Hearsay measures
};

/// Returns how many simulations of `scenario` fit in memory at the same time: 1 to `max`. Throws CannotRun
/// if not even one fits, and Interrupted if the user interrupts. Do not call this while other threads work.
/// Also calls `end_when_memory_runs_out`, since an estimate can be too low.
std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t max, MemoryFit how = {});

}  // namespace hearsay::runner
