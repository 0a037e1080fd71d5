// A regression test is a scenario that expects a signature to be `absent`. It passes beside the bugs in
// [[known]].
#pragma once

#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Turns each expectation that only known failures break into a warning. If they have left no run that could
/// show the test's own bug, this adds a reason for an inconclusive verdict. Returns whether some run could.
bool accept_known_failures(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                           ScenarioResult& evaluation);

}  // namespace hearsay::verdict
