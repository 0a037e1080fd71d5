#pragma once

#include "regression/alarms.hpp"
#include "regression/decide.hpp"
#include "tests/verdict/samples.hpp"

namespace hearsay::regression {

using verdict::committed_after;
using verdict::expecting;
using verdict::lost;
using verdict::outcome_of;
using verdict::run_values_of;
using verdict::Verdict;

/// Compares two sides of one scenario.
inline std::vector<Change> changes(const Samples& before, const scenario::Scenario& scenario,
                                   const metrics::Outcome& now, double error) {
  return compare(before, {scenario, now, verdict::evaluate(scenario, now)}, {error, rules_of(scenario)});
}

}  // namespace hearsay::regression
