#pragma once

// Draws the parts of a chart in SVG, from top to bottom.

#include <string>
#include <string_view>
#include <vector>

#include "report/chart/chart.hpp"

namespace hearsay::report {

inline constexpr double kLineHeight = 19;

/// Returns a colour that is legible on a light and on a dark ground.
std::string_view colour_of(std::size_t index);

/// Breaks a text into lines that fit `room`, also in a wide font. `size` is that of the font.
std::vector<std::string> lines_within(const std::string& text, double room, double size = 15);

/// A bold letter is as wide as a plain one of this size.
inline constexpr double kSizeOfName = 17;

struct Drawing {
  double width;
  double height = 0;
  std::string svg = {};

  /// `attributes` is markup.
  void add_text(double x, double y, std::string_view text, std::string_view attributes = "");

  /// Adds lines of text at the bottom.
  void add_paragraph(const std::string& text, std::string_view attributes = "", double size = 15);

  /// These two add bold lines.
  void add_title(const std::string& text);
  void add_name(const std::string& text, std::string_view attributes = "");

  /// Says what the dashed lines below are. No label stands among the lines, so none is crossed.
  void add_labels(std::vector<DashedLine> lines);

  /// Puts another drawing there, and grows to hold it.
  void add_drawing(const Drawing& other, double x, double y);
};

/// The axis of time has room for all panels of the chart.
Drawing draw_arrivals(const Chart& chart, const ArrivalPanel& panel, double width);

Drawing draw_bars(const BarPanel& panel, double width);

}  // namespace hearsay::report
