#pragma once

// Which metrics of an earlier release can be compared with today's.

#include "metrics/method.hpp"
#include "regression/metrics.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// How metrics were measured.
struct MeasurementContext {
  metrics::MeasurementMethod method;
  bool of_programs;          ///< nodes ran the user's own program
  bool kills;                ///< a fault took nodes down
  bool loses;                ///< a version was lost, so nodes may have learned it after its deadline
  bool pauses_live = false;  ///< a fault paused built-in nodes that use HTTP
};

/// Removes the rows that had another meaning than today.
void keep_comparable(Samples& samples, const MeasurementContext& measuring);

/// `before` has the rules of an earlier release. This marks the metrics as not compared to which these rules
/// would have given other values in the new runs.
void leave_out_redefined(const Samples& before, const metrics::ProgramResult& now,
                         std::vector<ComparedMetric>& metrics);

}  // namespace hearsay::regression
