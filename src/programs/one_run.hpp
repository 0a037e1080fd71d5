#pragma once

#include "measure/outcome.hpp"
#include "programs/transcript.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Runs the programs of a scenario. If `transcript` is null, time is real. Else time is virtual, `transcript`
/// gets what nodes write, and this throws host::NotVirtual if a program cannot have virtual time. Throws
/// CannotRun if a program does not answer "init". Faults that have no end stay open until `open_until`,
/// unless the run is timed.
measure::Outcome run_once(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript,
                          Tick open_until = kNever);

}  // namespace hearsay::programs
