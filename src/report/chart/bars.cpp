#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <set>

#include "report/characters.hpp"
#include "report/chart/drawing.hpp"

namespace hearsay::report {
namespace {

void add_part(Drawing& drawing, std::size_t part, double x, double y, double length) {
  constexpr std::array kColoursOfParts = {"#4d7ea8", "#e3a21a", "#d1453b", "#a3aab6", "#7b3fa0"};
  drawing.svg += fmt::format("<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"12\" fill=\"{}\"/>\n",
                             x, y, length, kColoursOfParts.at(part));
}

/// Draws the legend, omitting the segments that no bar has.
void add_legend(Drawing& drawing, const BarPanel& panel) {
  double x = drawing.width;
  for (std::size_t part = 0; part < panel.legend.size(); ++part) {
    if (std::ranges::none_of(panel.bars, [part](const BarPanel::Bar& bar) {
          return part < bar.parts.size() && bar.parts[part] > 0;
        }))
      continue;
    const double room = 16 + 9 * static_cast<double>(width(panel.legend[part]));
    if (x + room > drawing.width) {
      x = 0;
      drawing.height += kLineHeight + 2;
    }
    add_part(drawing, part, x, drawing.height - 16, 12);
    drawing.add_text(x + 16, drawing.height - 5, panel.legend[part]);
    x += room + 8;
  }
}

/// Draws a dot for each measured time, and an arrowhead for each lower bound. An infinite time is an arrow to
/// the edge of the panel.
void add_times(Drawing& drawing, const RunTimes& times, double scale, double y) {
  const auto add_line = [&](std::string_view css_class, double from, double to) {
    drawing.svg +=
        fmt::format("<line class=\"{}\" x1=\"{:.1f}\" x2=\"{:.1f}\" y1=\"{:.1f}\" y2=\"{:.1f}\"/>\n",
                    css_class, from, to, y, y);
  };
  const auto add_arrowhead = [&](double x, std::string_view colour) {
    drawing.svg +=
        fmt::format("<polygon points=\"{0:.1f},{1:.1f} {0:.1f},{2:.1f} {3:.1f},{4:.1f}\" fill=\"{5}\"/>\n", x,
                    y - 6, y + 6, x + 12, y, colour);
  };
  const auto places = [scale](const std::vector<double>& values) {
    std::set<double> all;
    for (const double value : values) all.insert(std::max(4.0, std::round(scale * value)));
    return all;
  };
  const std::set<double> dots = places(times.measured);
  if (times.never > 0) {
    add_line("never", dots.empty() ? 0 : *dots.rbegin(), drawing.width - 12);
    add_arrowhead(drawing.width - 12, "#d1453b");
  }
  if (!dots.empty()) add_line("spread", 0, *dots.rbegin());
  for (const double x : places(times.lower_bounds)) add_arrowhead(x, "#e3a21a");
  for (const double x : dots)
    drawing.svg += fmt::format("<circle cx=\"{}\" cy=\"{:.1f}\" r=\"4.5\" fill=\"#4d7ea8\"/>\n", x, y);
}

/// Returns the pixels per unit of value. A panel of times leaves room on the right for the arrows of lower
/// bounds and infinite times.
double scale_of(const BarPanel& panel, double width) {
  double max = panel.max;
  double room = width;
  for (const BarPanel::Bar& bar : panel.bars) {
    max = std::max(max, std::reduce(bar.parts.begin(), bar.parts.end()));
    for (const std::vector<double>* times : {&bar.times.measured, &bar.times.lower_bounds})
      if (!times->empty()) max = std::max(max, std::ranges::max(*times));
    if (!bar.times.empty()) room = 0.85 * width;
  }
  for (const DashedLine& line : panel.lines) max = std::max(max, line.value);
  return max > 0 ? room / max : 0;
}

void add_bar(Drawing& drawing, const BarPanel::Bar& bar, const std::vector<DashedLine>& lines, double scale) {
  const double top = drawing.height + 4;
  drawing.svg += fmt::format("<path class=\"grid\" d=\"M0 {:.1f}h{:.1f}\"/>\n", top + 12, drawing.width);
  double x = 0;
  for (std::size_t part = 0; part < bar.parts.size(); x += scale * bar.parts[part++])
    if (bar.parts[part] > 0) add_part(drawing, part, x, top, std::max(scale * bar.parts[part], 1.0));
  add_times(drawing, bar.times, scale, top + 6);
  for (const DashedLine& line : lines)
    drawing.svg +=
        fmt::format("<path class=\"bound\" d=\"M{:.1f} {:.1f}v18\"/>\n", scale * line.value, top - 3);
  drawing.height = top + 16;
}

}  // namespace

Drawing draw_bars(const BarPanel& panel, double width) {
  const double scale = scale_of(panel, width);
  Drawing drawing = {width};
  drawing.add_title(panel.title);
  drawing.add_paragraph(panel.caption);
  add_legend(drawing, panel);
  drawing.add_labels(panel.lines);
  const bool shares_line = std::ranges::all_of(panel.bars, [width](const BarPanel::Bar& bar) {
    return lines_within(bar.name + " " + bar.text, width, kSizeOfName).size() == 1;
  });
  for (const BarPanel::Bar& bar : panel.bars) {
    drawing.height += shares_line ? 8 : 12;
    drawing.add_name(bar.name);
    if (shares_line) drawing.add_text(width, drawing.height - 4, bar.text, R"(text-anchor="end")");
    // An empty bar would look like a value of 0.
    if (bar.has_value()) add_bar(drawing, bar, panel.lines, scale);
    if (!shares_line) drawing.add_paragraph(bar.text);
    drawing.add_paragraph(bar.alert, R"(class="alert")");
  }
  return drawing;
}

}  // namespace hearsay::report
