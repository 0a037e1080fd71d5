#pragma once

// A picture for a talk or a report. Each comparison has the same panels, in the same order.

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"

namespace hearsay::report {

/// A bound or a deadline.
struct DashedLine {
  double value;
  std::string label;

  friend bool operator==(const DashedLine&, const DashedLine&) = default;
};

/// The share of the attempted writes that have reached all nodes, against the time since the write.
struct ArrivalPanel {
  struct Curve {
    std::string name;
    std::vector<Duration> times;          ///< One for each write that arrived, in ascending order.
    std::uint64_t writes;                 ///< It counts all that were attempted.
    std::size_t in_time = 0;              ///< The first so many have met their deadline.
    std::vector<std::string> facts = {};  ///< These short lines stand below the name.

    /// Returns the time by which this share of all writes has arrived, or kNever.
    Duration time_of(double share) const;
  };

  std::string title;
  std::vector<Curve> curves = {};
  std::vector<DashedLine> lines = {};
};

/// The curves have a point at each of these shares.
inline constexpr double kSharesWithPoint[] = {0.5, 0.9, 0.99, 1};

/// A time in each run of a row.
struct RunTimes {
  std::vector<double> measured = {};
  std::vector<double> lower_bounds = {};  ///< The measurement was broken off after these times.
  std::uint64_t never = 0;                ///< In so many runs, the wait did not end.

  bool empty() const { return measured.empty() && lower_bounds.empty() && never == 0; }
};

/// One bar for each row, or one mark for each of its runs.
struct BarPanel {
  struct Bar {
    std::string name;
    std::vector<double> parts;
    std::string text;
    RunTimes times = {};
    std::string alert = {};  ///< It says why the row does not pass.

    bool has_value() const { return !parts.empty() || !times.empty(); }
  };

  std::string title;
  std::string caption = {};
  std::vector<std::string> legend = {};  ///< It names the parts, if a bar has several.
  double max = 0;                        ///< The axis reaches at least this value.
  std::vector<Bar> bars = {};
  std::vector<DashedLine> lines = {};
};

struct Chart {
  std::string title;
  std::string subtitle;
  std::string of_arrivals = {};             ///< This sentence says what the curves show.
  std::vector<ArrivalPanel> arrivals = {};  ///< These small multiples share their axes.
  std::vector<BarPanel> panels = {};
  std::vector<std::string> warnings = {};  ///< They concern no bar, such as a row without a result.
};

/// Returns "Program: serf." An empty name stands for the built-in nodes.
std::string sentence_on_programs(std::vector<std::string> names);

Chart chart_of(const ComparisonResult& comparison);
Chart chart_of(const LimitResult& limit);

/// The picture is light, or dark in a browser with a dark theme.
std::string to_svg(const Chart& chart);

/// A page with the picture, laid out for the width of the screen, and with the values of its points.
std::string to_html(const Chart& chart);

}  // namespace hearsay::report
