#pragma once

// An inexact time, a foreign client or an interruption can change the outcome of a run. Then an outcome is
// judged twice: as the best that it may have been, and as the worst. A verdict is sure if both are the same.

#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// Whether the outcome may have been different.
bool is_outcome_uncertain(const metrics::Outcome& outcome);

/// The best case: each doubtful version committed as early as possible, with the fewest messages.
metrics::Outcome at_best(const metrics::Outcome& outcome);

/// The worst case: each doubtful version is lost, with the most messages.
metrics::Outcome at_worst(const metrics::Outcome& outcome);

/// What foreign clients did that may have changed the outcome, if anything.
std::optional<std::string> interference(const metrics::Outcome& outcome);

/// Why the verdict is unsure: the end of an explanation.
std::string why_unsure(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Whether the machine was so late that the latencies of a run in real time may be its own. That is never so
/// if the clock has waited for it.
bool has_lagged(const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
