// A regression test is a scenario that expects one signature to be `absent`. It passes even if the bugs in
// `[[known]]` occur.
#pragma once

#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Downgrades each expectation that fails only because of known failures to a warning. Known failures can
/// also end a run before the test's bug could occur. This adds a reason for an inconclusive verdict if they
/// ended all runs. A test may vary the duration of its faults between runs, and then the same applies if they
/// ended all runs with the longest duration.
///
/// Returns true if there is no new failure, and some run could have shown the test's bug.
bool accept_known_failures(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                           ScenarioResult& evaluation);

}  // namespace hearsay::verdict
