#pragma once

// Draws the parts of a chart in SVG, from top to bottom.

#include <string>
#include <string_view>
#include <vector>

#include "report/chart/chart.hpp"

namespace hearsay::report {

inline constexpr double kLineHeight = 19;

/// Returns the colour of the curve `index`. Each colour is legible on light and dark backgrounds.
std::string_view colour_of(std::size_t index);

/// Wraps `text` into lines of at most `room` pixels at the font size `size`. The viewer chooses the font, so
/// the width is a generous estimate.
std::vector<std::string> lines_within(const std::string& text, double room, double size = 15);

/// The font size to assume when wrapping bold names, whose letters are wider than regular ones.
inline constexpr double kSizeOfName = 17;

/// An SVG fragment of a fixed width that grows downwards.
struct Drawing {
  double width;
  double height = 0;
  std::string svg = {};

  /// Adds one line of text at (`x`, `y`). `text` is escaped, and `attributes` is inserted as raw markup.
  void add_text(double x, double y, std::string_view text, std::string_view attributes = "");

  /// Adds wrapped text at the bottom.
  void add_paragraph(const std::string& text, std::string_view attributes = "", double size = 15);

  /// Add wrapped bold text at the bottom.
  void add_title(const std::string& text);
  void add_name(const std::string& text, std::string_view attributes = "");

  /// Adds a paragraph that names the dashed lines from left to right. Labels inside the plot could be crossed
  /// by other lines.
  void add_labels(std::vector<DashedLine> lines);

  /// Embeds `other` at (`x`, `y`), and increases `height` to contain it.
  void add_drawing(const Drawing& other, double x, double y);
};

/// Draws `panel`, with a time axis that covers all arrival panels of `chart`.
Drawing draw_arrivals(const Chart& chart, const ArrivalPanel& panel, double width);

Drawing draw_bars(const BarPanel& panel, double width);

}  // namespace hearsay::report
