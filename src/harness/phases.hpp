#pragma once

// The phases of a run: the cluster forms, clients work under faults, the faults end, a quiet time passes, and
// a last read decides. Then the traffic must come to rest, and clients write again. If nodes are watched, a
// phase ends early once all is well and no fault is to come.

#include "gossip/engine/observer.hpp"
#include "harness/one_run.hpp"
#include "harness/transcript.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Runs the programs of a scenario. If `transcript` is null, time is real. Else time is virtual, `transcript`
/// gets what nodes write, and this throws host::NotVirtual if a program cannot have virtual time. Throws
/// CannotRun if the cluster does not form. Faults that have no end stay open until `open_until`, unless the
/// run can end once all versions are everywhere.
OneRun run_once(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript,
                Tick open_until = kNever);

/// Makes control runs. They tell `observer` nothing, and ask it only for hints and for an interruption. It
/// must outlive the result.
RunOnce unobserved_runs(engine::Observer& observer, bool is_virtual, Tick open_until);

}  // namespace hearsay::harness
