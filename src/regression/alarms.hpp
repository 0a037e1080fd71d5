#pragma once

// Finds alarms: regressions that the new runs show without a statistical test, such as an expectation that no
// longer holds, a new failure, or a metric that is no longer measured.

#include <vector>

#include "regression/decide.hpp"
#include "regression/metrics.hpp"

namespace hearsay::regression {

/// Sets `ComparedMetric::alarm` where it applies in `all`, and appends a metric for each expectation that has
/// none yet. `before` has the measurements of the old runs, and `samples` those of the new runs, `now`.
void add_alarms(const Samples& before, const Samples& samples, const NewRuns& now,
                const ComparisonTerms& terms, std::vector<ComparedMetric>& all);

/// Returns the traffic above which a new run under the same load is ended, and reported as a traffic storm.
/// Empty if old runs crashed or sent nothing.
std::optional<scenario::TrafficLimit> traffic_limit(const Samples& before,
                                                    const scenario::Scenario& scenario);

/// Returns how long a new run must wait for its cluster to recover before it is clearly slower than every run
/// in `before`.
Duration short_wait(const Samples& before);

/// Whether an expectation held in these samples. Returns false if they have no data for it.
bool held(const Samples& samples, const scenario::Expectation& expectation);

}  // namespace hearsay::regression
