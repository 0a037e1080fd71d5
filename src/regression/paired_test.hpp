#pragma once

// The statistical test for built-in nodes. A seed gives both sides the same faults, so their runs are
// compared in pairs.

#include "regression/metrics.hpp"

namespace hearsay::regression {

/// Tests one metric. If nothing changed, it reports a `significant` regression with probability at most
/// `error`, and a `likely` one with at most 100 times that. A metric that has become several times worse is
/// always at least `likely`.
TestStatistics paired_test(const ComparedMetric& metric, double error);

}  // namespace hearsay::regression
