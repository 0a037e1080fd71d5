#pragma once

// The part of an outcome that belongs to one phase: the versions published in it, and the messages sent in
// it.

#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Whether the condition is on a count of messages. A phase has such counts even if no version was published
/// in it.
bool counts_messages(const Condition& condition);

/// Why `condition` cannot be judged for a phase. Nothing if it can.
std::optional<std::string> not_of_a_phase(const Condition& condition);

/// The part of an outcome that belongs to a phase.
struct PhaseOutcome {
  metrics::Outcome outcome;  ///< the versions published in the phase, and its messages; only sent, dropped,
                             ///< duplicated and delayed are known by phase
  metrics::Summary summary;  ///< the summary of those versions, with all of their messages
};

/// Returns the part of `outcome` that belongs to the phase `name`.
PhaseOutcome part_during(const std::string& name, const scenario::Scenario& scenario,
                         const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
