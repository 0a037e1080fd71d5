#pragma once

// The chart that `--svg` and `--html` write for a comparison or a limit search. `chart_of` builds the plain
// data in `Chart`, and `to_svg` and `to_html` draw it. Every comparison has the same panels, in the same
// order.

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"

namespace hearsay::report {

/// A vertical marker for a bound or a deadline.
struct DashedLine {
  double value;
  std::string label;

  friend bool operator==(const DashedLine&, const DashedLine&) = default;
};

/// A plot of the cumulative distribution of commit latency: the share of attempted writes that have reached
/// all nodes, against the time since the write. It has one curve per row of the comparison.
struct ArrivalPanel {
  struct Curve {
    std::string name;
    std::vector<Duration> times;          ///< The latency of each write that reached all nodes, ascending.
    std::uint64_t writes;                 ///< The number of attempted writes.
    std::size_t in_time = 0;              ///< The number of leading `times` that met the deadline.
    std::vector<std::string> facts = {};  ///< Short lines of text below the curve's name.

    /// Returns the time by which the fraction `share` of all writes has arrived, or `kNever`.
    Duration time_of(double share) const;
  };

  std::string title;
  std::vector<Curve> curves = {};
  std::vector<DashedLine> lines = {};
};

/// The quantiles that are marked with a dot on each curve.
inline constexpr double kMarkedQuantiles[] = {0.5, 0.9, 0.99, 1};

/// The values of one time metric in the runs of one row, in microseconds.
struct RunTimes {
  std::vector<double> measured = {};
  /// The times whose measurement ended early, so that the true values are at least this long.
  std::vector<double> lower_bounds = {};
  std::uint64_t never = 0;  ///< The number of runs in which the time was infinite.

  bool empty() const { return measured.empty() && lower_bounds.empty() && never == 0; }
};

/// A horizontal bar chart with one entry per row: a stacked bar of `parts`, or one mark per run for `times`.
struct BarPanel {
  struct Bar {
    std::string name;
    std::vector<double> parts;
    std::string text;
    RunTimes times = {};
    std::string alert = {};  ///< Why the row does not pass; empty if it does.

    bool has_value() const { return !parts.empty() || !times.empty(); }
  };

  std::string title;
  std::string caption = {};
  std::vector<std::string> legend = {};  ///< The names of the segments in `Bar::parts`, if there are several.
  double max = 0;                        ///< The axis extends at least to this value.
  std::vector<Bar> bars = {};
  std::vector<DashedLine> lines = {};
};

struct Chart {
  std::string title;
  std::string subtitle;
  std::string arrivals_caption = {};        ///< The caption of the arrival panels.
  std::vector<ArrivalPanel> arrivals = {};  ///< All arrival panels use the same axes.
  std::vector<BarPanel> panels = {};
  /// Warnings that belong to no bar, such as a row without a result.
  std::vector<std::string> warnings = {};
};

/// Returns a sentence such as "Program: serf." An empty name means the built-in nodes.
std::string sentence_on_programs(std::vector<std::string> names);

Chart chart_of(const ComparisonResult& comparison);
Chart chart_of(const LimitResult& limit);

/// Returns the chart as SVG. Its colours follow the browser's light or dark theme.
std::string to_svg(const Chart& chart);

/// Returns an HTML page with the chart, in a wide and a narrow layout, and tables of the marked quantiles.
std::string to_html(const Chart& chart);

}  // namespace hearsay::report
