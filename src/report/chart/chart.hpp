#pragma once

// A picture for a talk or a report: how metrics change along one key, with the result as its headline.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::report {

struct Chart {
  /// A plot of one metric.
  struct Panel {
    enum class Unit : std::uint8_t { share, time, count };

    std::string title;
    Unit unit;
    std::vector<MetricBound> bounds = {};  ///< Each one gets a line.
  };
  struct Value {
    double value;                                    ///< It may be infinite.
    std::optional<verdict::Interval> interval = {};  ///< the true rate lies there in 19 of 20 cases
  };
  struct Point {
    enum class Mark : std::uint8_t { plain, missed, undecided };

    double x;
    std::vector<std::optional<Value>> values = {};  ///< one for each panel; nothing: it is unknown
    Mark mark = Mark::plain;
    bool is_cheapest = false;
  };
  struct Line {
    std::string name;  ///< "gossip.fanout 4"; empty: there is only one line
    std::vector<Point> points = {};
  };
  struct Tick {
    double x;
    std::string text;
  };
  /// Where a condition breaks.
  struct Break {
    double holds;
    double fails;
    std::string text;
  };

  std::string headline;
  std::string below;  ///< a sentence or two
  std::string axis;   ///< what changes
  std::vector<Line> lines = {};
  std::vector<Tick> ticks = {};
  std::optional<Break> breaking = {};
  std::string scenario = {};  ///< "loss-30, 50 nodes"; empty: not shown
  std::vector<Panel> panels = {};
  bool has_bounds = false;    ///< The marks of the points say whether they meet the bounds.
  std::string footnote = {};  ///< It says what was dropped, and by which faults.
  std::string alert = {};     ///< A failure or an inconclusive result. It is one line below the headline.
  std::map<std::string, std::string> measured_losses = {};  ///< by setting: "68.0%" for "loss=60%"
};

Chart chart_of(const ComparisonResult& comparison);
Chart chart_of(const LimitResult& limit);

/// Adds the verdict and the worst note: as an alert, or to the footnote if it is no worse than a warning.
/// Without a verdict, the marks of the points stand for the notes on bounds.
void add_conclusion(Conclusion conclusion, Chart& chart);

/// An SVG that is 1600 wide. It is light, or dark in a browser with a dark theme.
std::string to_svg(const Chart& chart);

/// An HTML page with only that picture.
std::string to_html(const Chart& chart);

}  // namespace hearsay::report
