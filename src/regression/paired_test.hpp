#pragma once

// The test for built-in nodes. A seed gives both sides the same faults, so their runs are pairs.

#include "regression/metrics.hpp"

namespace hearsay::regression {

/// If nothing changed, a loss is significant with a probability of at most `error`. It is likely with at most
/// 100 times that, unless it is outsized.
TestStatistics paired_test(const ComparedMetric& metric, double error);

}  // namespace hearsay::regression
