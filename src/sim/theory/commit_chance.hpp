#pragma once

#include <optional>

#include "scenario/scenario.hpp"

namespace hearsay::theory {

/// Returns the exact probability that a version of `scenario` commits. It is known for the protocol `push` if
/// each fault either only delays messages, or is a constant `drop` on all links for the whole run.
///
/// Returns nothing for other protocols and faults; if responses can be dropped; if latencies and delays are
/// so long that the deadline matters; and for clusters so large that the computation would take more than
/// about a second.
std::optional<double> commit_chance(const scenario::Scenario& scenario);

}  // namespace hearsay::theory
