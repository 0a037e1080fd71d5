#pragma once

#include <optional>

#include "scenario/scenario.hpp"

namespace hearsay::theory {

/// The exact chance that a version of `scenario` commits. It is known for
/// `push` if each fault only delays messages, or drops all messages independently with one constant chance
/// (`drop` from everyone to everyone, all the time).
///
/// Returns nothing where it is not known: for all other faults; where responses can be dropped; where
/// latencies and delays are so long that the deadline cuts something off; and for clusters so large that it
/// would take more than about a second to compute.
std::optional<double> commit_chance(const scenario::Scenario& scenario);

}  // namespace hearsay::theory
