#pragma once

// Supports expectations with the key `during`, which apply to one phase of a scenario: to the versions
// published and the messages sent in that phase.

#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Whether `condition` is on a count of messages. A phase has such counts even if no version was published in
/// it.
bool counts_messages(const Condition& condition);

/// Returns an error message if the metric of `condition` is not measured per phase, and so cannot be used
/// with `during`.
std::optional<std::string> not_of_a_phase(const Condition& condition);

/// The part of an outcome that belongs to a phase.
struct PhaseOutcome {
  /// The versions published and the messages sent in the phase. Of the message counts, only `sent`,
  /// `dropped`, `duplicated` and `delayed` are measured per phase.
  metrics::Outcome outcome;
  /// The summary of the phase's versions. It counts all messages that carry them, even after the phase.
  metrics::Summary summary;
};

/// Returns the part of `outcome` that belongs to the phase `name`.
PhaseOutcome part_during(const std::string& name, const scenario::Scenario& scenario,
                         const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
