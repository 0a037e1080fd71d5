#pragma once

// Adds to the metrics what the new runs show without statistics: an expectation that has stopped holding, a
// new failure, and a metric that is gone.

#include <vector>

#include "regression/decide.hpp"
#include "regression/metrics.hpp"

namespace hearsay::regression {

/// `samples` belong to `now`. Each expectation on a rate gets a metric of its own.
void add_alarms(const Samples& before, const Samples& samples, const NewRuns& now,
                const ComparisonTerms& terms, std::vector<ComparedMetric>& all);

/// Returns the traffic at which a new run under the same load is a storm. Old runs that crashed or were
/// silent give none.
std::optional<scenario::TrafficLimit> traffic_limit(const Samples& before,
                                                    const scenario::Scenario& scenario);

/// Returns how long a run must wait for its cluster to be clearly slower than all of these.
Duration short_wait(const Samples& before);

/// Whether an expectation held. It returns false if the samples do not tell.
bool held(const Samples& samples, const scenario::Expectation& expectation);

}  // namespace hearsay::regression
