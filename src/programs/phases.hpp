#pragma once

// The phases of a run: the cluster forms, clients work under faults, the faults end, a quiet time passes, and
// a last read decides. Then the traffic must come to rest, and clients write again. If nodes are watched, a
// phase ends early once all is well and no fault is to come.

#include <optional>
#include <string>

#include "engine/observer.hpp"
#include "measure/outcome.hpp"
#include "programs/history/record.hpp"
#include "programs/transcript.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

struct OneRun {
  measure::Outcome outcome;

  /// If no write was acknowledged, or no read showed anything: the error, should faults not be the reason.
  std::string why_blind = {};
};

/// Runs the programs of a scenario. If `transcript` is null, time is real. Else time is virtual, `transcript`
/// gets what nodes write, and this throws host::NotVirtual if a program cannot have virtual time. Throws
/// CannotRun if the cluster does not form. Faults that have no end stay open until `open_until`, unless the
/// run can end once all versions are everywhere.
OneRun run_once(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript,
                Tick open_until = kNever);

// These are for a scenario without faults.

/// What the cluster does at rest, in virtual time. Nothing if the run is interrupted or broken off.
std::optional<history::Calm> measure_calm(const scenario::Scenario& scenario, engine::Observer& observer);

/// Returns which last writes of servers do not arrive within `wait`. It returns nothing if the run is broken
/// off.
std::optional<history::CalmMisses> measure_misses(const scenario::Scenario& scenario,
                                                  engine::Observer& observer, Duration wait);

/// How many nodes take a write.
NodeId count_writers(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual);

}  // namespace hearsay::programs
