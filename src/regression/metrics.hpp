#pragma once

// Lists each metric of either side, with its values or the reason why it has none.

#include <optional>
#include <string>
#include <vector>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// One value for each run. More is worse. NaN: the run has not measured it.
using RunValues = std::vector<double>;

struct ComparedMetric {
  /// For a percentile of the latency, the value of a run is its fraction of late versions.
  struct Percentile {
    double tail;  ///< The fraction that the percentile leaves out: 0.1 for p90.
    std::uint64_t versions;
    RunValues not_sooner;  ///< The new versions that are not faster than the old percentile by the margin.
    double far_later;      ///< The fraction that is now several times later than the old percentile.
  };

  /// The values without a cause that is no regression of this metric.
  struct Net {
    Reason cause;
    RunValues old_runs;
    RunValues new_runs;
  };

  std::string name;
  Kind kind;
  double before = NAN;
  double now = NAN;
  RunValues old_runs = {};
  RunValues new_runs = {};
  RunValues unscaled_old_runs = {};  ///< Traffic has these, since `old_runs` may be scaled down.
  double margin = 1;                 ///< An amount must grow by this factor.
  std::optional<Percentile> percentile = {};
  std::optional<Net> net = {};
  bool is_per_run = false;  ///< A run meets this bound wholly, or not at all.
  const scenario::MetricSpec* of_check = nullptr;
  bool is_lower_bound = false;    ///< Most new runs ended before this time did, or could not show its end.
  bool has_lower_bounds = false;  ///< Some did.
  std::optional<TrafficPart> part = {};

  std::optional<Reason> gap = {};    ///< Why the values cannot be compared.
  std::optional<Reason> alarm = {};  ///< What the new runs show without statistics.
  bool holds = false;                ///< It is a bound on a rate, and the new runs meet it.

  bool is_fraction() const { return kind == Kind::rate || kind == Kind::bound; }
  bool is_amount() const { return !is_fraction() && !percentile && kind != Kind::signature; }
  bool is_traffic() const { return kind == Kind::messages || (kind == Kind::count && of_check->is_traffic); }
};

enum class NodeKind : std::uint8_t { built_in, programs, servers };

std::vector<ComparedMetric> metrics_of(const Samples& before, const Samples& now, NodeKind nodes,
                                       bool has_same_node_faults);

/// A count of good results in each run, and the count of a perfect run. A side may lack the row.
struct Counts {
  const Samples::PerRun* per_run = nullptr;
  std::uint64_t max = 1;
};

ComparedMetric fraction_metric(std::string subject, Kind kind, Counts before, Counts now);

/// Returns the name of the metric of the commits within this time.
std::string name_of_rate_within(Duration time);

/// Leaves out the runs that have not measured the metric.
RunValues measured(RunValues values);

}  // namespace hearsay::regression
