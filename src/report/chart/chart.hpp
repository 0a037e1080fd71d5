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

/// The share of the writes that have reached all nodes, against the time since the write.
struct ArrivalPanel {
  struct Curve {
    std::string name;
    std::vector<Duration> times;          ///< One for each write that arrived, in ascending order.
    std::uint64_t writes;                 ///< This count includes the lost and the unchecked ones.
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

/// One bar for each row.
struct BarPanel {
  struct Bar {
    std::string name;
    std::vector<double> parts;  ///< It is empty if the row has no finite value.
    std::string text;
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
  std::vector<std::string> marks = {};  ///< Each one says why a row has a mark, or has no result.
};

Chart chart_of(const ComparisonResult& comparison);
Chart chart_of(const LimitResult& limit);

/// The picture is light, or dark in a browser with a dark theme.
std::string to_svg(const Chart& chart);

/// A page with the picture, laid out for the width of the screen, and with the values of its points.
std::string to_html(const Chart& chart);

}  // namespace hearsay::report
