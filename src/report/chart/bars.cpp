#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>

#include "report/characters.hpp"
#include "report/chart/drawing.hpp"

namespace hearsay::report {
namespace {

void add_part(Drawing& drawing, std::size_t part, double x, double y, double length) {
  constexpr std::array kColoursOfParts = {"#4d7ea8", "#e3a21a", "#d1453b", "#a3aab6"};
  drawing.svg += fmt::format("<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"12\" fill=\"{}\"/>\n",
                             x, y, length, kColoursOfParts.at(part));
}

void add_legend(Drawing& drawing, const std::vector<std::string>& legend) {
  double x = 0;
  for (std::size_t part = 0; part < legend.size(); ++part) {
    add_part(drawing, part, x, drawing.height + 5, 12);
    drawing.add_text(x + 16, drawing.height + 16, legend[part]);
    x += 28 + 8.5 * static_cast<double>(width(legend[part]));
  }
  if (!legend.empty()) drawing.height += kLineHeight + 2;
}

}  // namespace

Drawing draw_bars(const BarPanel& panel, double width) {
  double max = panel.max;
  for (const BarPanel::Bar& bar : panel.bars)
    max = std::max(max, std::reduce(bar.parts.begin(), bar.parts.end()));
  for (const DashedLine& line : panel.lines) max = std::max(max, line.value);
  const double scale = max > 0 ? width / max : 0;

  Drawing drawing = {width};
  drawing.add_paragraph(panel.title, R"(class="title")", 19);
  drawing.add_paragraph(panel.caption);
  add_legend(drawing, panel.legend);
  for (const DashedLine& line : panel.lines) drawing.add_paragraph("Dashed line: " + line.label);
  for (const BarPanel::Bar& bar : panel.bars) {
    drawing.height += 8;
    const bool shares_line = lines_within(bar.name + " -- " + bar.text, width).size() == 1;
    drawing.add_paragraph(bar.name, R"(class="name")");
    if (shares_line) drawing.add_text(width, drawing.height - 4, bar.text, R"(text-anchor="end")");
    const double top = drawing.height + 2;
    drawing.svg += fmt::format("<path class=\"grid\" d=\"M0 {:.1f}h{:.1f}\"/>\n", top + 12, width);
    double x = 0;
    for (std::size_t part = 0; part < bar.parts.size(); x += scale * bar.parts[part++])
      if (bar.parts[part] > 0) add_part(drawing, part, x, top, std::max(scale * bar.parts[part], 1.0));
    for (const DashedLine& line : panel.lines)
      drawing.svg +=
          fmt::format("<path class=\"bound\" d=\"M{:.1f} {:.1f}v18\"/>\n", scale * line.value, top - 3);
    drawing.height = top + 15;
    if (!shares_line) drawing.add_paragraph(bar.text);
  }
  return drawing;
}

}  // namespace hearsay::report
