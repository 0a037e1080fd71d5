#pragma once

// Lists each metric of either side, with its values or the reason why it has none.

#include <optional>
#include <string>
#include <vector>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// One value for each run. More is worse. NaN: the run has not measured it.
using Values = std::vector<double>;

struct Metric {
  /// For a percentile of the latency, the value of a run is its fraction of late versions.
  struct Percentile {
    double tail;  ///< The fraction that the percentile leaves out: 0.1 for p90.
    std::uint64_t versions;
    Values not_sooner;  ///< The new versions that are not faster than the old percentile by the margin.
    double far_later;   ///< The fraction that is now several times later than the old percentile.
  };

  /// The values without a cause that is no regression of this metric.
  struct Net {
    Reason cause;
    Values old_runs;
    Values new_runs;
  };

  std::string subject;
  Kind kind;
  double before = NAN;
  double now = NAN;
  Values old_runs = {};
  Values new_runs = {};
  double margin = 1;  ///< An amount must grow by this factor.
  std::optional<Percentile> percentile = {};
  std::optional<Net> net = {};
  bool is_per_run = false;  ///< A run meets this bound wholly, or not at all.
  const scenario::Figure* figure = nullptr;
  bool is_lower_bound = false;  ///< Most new runs ended before this time did.
  std::optional<TrafficPart> part = {};

  std::optional<Reason> gap = {};    ///< Why the values cannot be compared.
  std::optional<Reason> alarm = {};  ///< What the new runs show without statistics.
  bool holds = false;                ///< It is a bound on a rate, and the new runs meet it.

  bool is_fraction() const { return kind == Kind::rate || kind == Kind::bound; }
  bool is_amount() const { return !is_fraction() && !percentile && kind != Kind::signature; }
  bool is_traffic() const { return kind == Kind::messages || (kind == Kind::count && figure->is_traffic); }
};

enum class Nodes : std::uint8_t { built_in, programs, servers };

std::vector<Metric> metrics_of(const Samples& before, const Samples& now, Nodes nodes,
                               bool has_same_node_faults);

/// A count of good results in each run, and the count of a perfect run. A side may lack the row.
struct Counts {
  const Samples::Row* row = nullptr;
  std::uint64_t most = 1;
};

Metric fraction_metric(std::string subject, Kind kind, Counts before, Counts now);

/// Returns the subject of the commits within this time.
std::string subject_within(Duration time);

/// Leaves out the runs that have not measured the metric.
Values measured(Values values);

}  // namespace hearsay::regression
