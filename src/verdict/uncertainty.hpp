#pragma once

// Inexact timing, an external client or an interruption can make the outcome of a run uncertain. An uncertain
// outcome is evaluated twice, in its best case and in its worst case. The verdict is inconclusive unless both
// agree.

#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// Whether `outcome` is uncertain: it was measured in real time, was interrupted, or has latencies of limited
/// precision.
bool is_outcome_uncertain(const metrics::Outcome& outcome);

/// Returns the best case: each uncertain version commits as early as possible, with the fewest messages.
metrics::Outcome at_best(const metrics::Outcome& outcome);

/// Returns the worst case: each uncertain version is lost or commits as late as possible, with the most
/// messages.
metrics::Outcome at_worst(const metrics::Outcome& outcome);

/// Describes what external clients did that may have changed the outcome, if anything.
std::optional<std::string> interference(const metrics::Outcome& outcome);

/// Explains why the best and the worst case differ, and suggests what to change. The text is the last clause
/// of an explanation.
std::string why_unsure(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Whether the machine lagged so much in a real-time run that the latencies may measure the machine rather
/// than the protocol. Always false if the scenario clock pauses while the machine lags (`Outcome::clock`).
bool has_lagged(const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
