#pragma once

// A picture for a talk or a report: how rate and latency change along one key, with the result as its
// headline.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "results/report/comparison.hpp"
#include "results/report/limit.hpp"
#include "results/verdict/intervals.hpp"

namespace hearsay::report {

struct Slide {
  struct Point {
    double x;
    double rate;
    verdict::Interval interval;        ///< the true rate lies there in 19 of 20 cases
    std::optional<Duration> p50 = {};  ///< of the commit latency; nothing: it falls on a lost version
    std::optional<Duration> p99 = {};
    std::vector<std::optional<double>> figures =
        {};  ///< one for each panel; nothing: it is unknown or infinite
  };
  /// A small plot of a figure of servers.
  struct Panel {
    std::string title;
    bool is_time;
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
  std::string measures = "versions that commit";
  std::string scenario = {};       ///< "loss-30, 50 nodes"; empty: not shown
  std::vector<Panel> panels = {};  ///< at most four
  bool has_rate = true;            ///< else it has only panels
  std::string footnote = {};       ///< It says what was dropped, and by which faults.
  std::string alert = {};          ///< A failure or an inconclusive result. It stands above the headline.
  std::map<std::string, std::string> measured_losses = {};  ///< by setting: "68.0%" for "loss=60%"
};

Slide slide_of(const Comparison& comparison);
Slide slide_of(const Limit& limit);

/// Adds the verdict and the worst note: as an alert, or to the footnote if it is no worse than a warning.
void add_conclusion(const Conclusion& conclusion, Slide& slide);

/// An SVG of 1600 by 900, or higher for an alert or a long footnote. It is light or dark, as the viewer's
/// system is.
std::string to_svg(const Slide& slide);

/// An HTML page with only that picture.
std::string to_html(const Slide& slide);

}  // namespace hearsay::report
