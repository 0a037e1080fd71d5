#pragma once

// Lists each metric of either side of a comparison, with its values or the reason why it cannot be compared.

#include <optional>
#include <string>
#include <vector>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// One value for each run. More is worse. NaN if the run has not measured the metric.
using RunValues = std::vector<double>;

/// One metric with the values of both sides: the input of the statistical tests.
struct ComparedMetric {
  /// Extra data for a latency percentile. The value of each run is then its fraction of versions that are
  /// later than the old percentile.
  struct Percentile {
    double tail;  ///< The fraction of versions above the percentile: 0.1 for p90.
    std::uint64_t versions;
    /// For each new run: the fraction of versions that did not commit clearly (by the factor `kTimeMargin`)
    /// sooner than the old percentile.
    RunValues not_sooner;
    double far_later;  ///< The fraction of new versions that are several times later than the old percentile.
  };

  /// The values without the contribution of a harmless cause, such as a slower start.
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
  /// For traffic: the original `old_runs`. There, the traffic of a run that lasted longer than the median is
  /// scaled down in proportion.
  RunValues unscaled_old_runs = {};
  double margin = 1;  ///< The factor by which a time or count must grow to be a regression.
  std::optional<Percentile> percentile = {};
  std::optional<Net> net = {};
  bool is_per_run = false;  ///< Whether each run either meets this bound or not, with no fraction between.
  const scenario::MetricSpec* of_check = nullptr;
  /// Whether `now` is only a lower bound, since most new runs ended before this time was over or could not
  /// observe its end.
  bool is_lower_bound = false;
  bool has_lower_bounds = false;  ///< Whether the value of any new run is only a lower bound.
  std::optional<TrafficPart> part = {};

  std::optional<Reason> gap = {};    ///< Why the values cannot be compared.
  std::optional<Reason> alarm = {};  ///< A regression that the new runs show without statistics.
  bool holds = false;                ///< Whether this is a bound on a rate that the new runs meet.

  bool is_fraction() const { return kind == Kind::rate || kind == Kind::bound; }
  bool is_amount() const { return !is_fraction() && !percentile && kind != Kind::signature; }
  bool is_traffic() const { return kind == Kind::messages || (kind == Kind::count && of_check->is_traffic); }
};

enum class NodeKind : std::uint8_t { built_in, programs, servers };

std::vector<ComparedMetric> metrics_of(const Samples& before, const Samples& now, NodeKind nodes,
                                       bool has_same_node_faults);

/// The input for a fraction: the number of good results, such as committed versions, in each run, and that
/// number in a perfect run. `per_run` is null if the old or new runs have no such data.
struct Counts {
  const Samples::PerRun* per_run = nullptr;
  std::uint64_t max = 1;
};

ComparedMetric fraction_metric(std::string subject, Kind kind, Counts before, Counts now);

/// Returns the name of the metric for the rate of commits within `time`.
std::string name_of_rate_within(Duration time);

/// Returns `values` without the runs that have not measured the metric.
RunValues measured(RunValues values);

}  // namespace hearsay::regression
