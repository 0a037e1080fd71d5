// Lays out the panels of a chart, as an SVG file or an HTML page.

#include <fmt/format.h>

#include <algorithm>

#include "base/rounded.hpp"
#include "base/units.hpp"
#include "report/chart/drawing.hpp"
#include "report/plain_page.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

constexpr double kWidePicture = 1140;
constexpr double kNarrowPicture = 340;

// Image viewers and converters do not support CSS variables, so each rule has literal colours.
constexpr std::string_view kStyle = R"(<style>
  .chart text { fill: #4b5361; font-size: 15px; }
  .chart .headline, .chart .title, .chart .name { fill: #151922; font-weight: 600; }
  .chart .headline { font-size: 26px; }
  .chart .title { font-size: 17px; }
  .chart .alert { fill: #b3261e; }
  .chart .ground { fill: #ffffff; }
  .chart .grid { stroke: #dce0e7; }
  .chart .bound { stroke: #151922; stroke-width: 1.5; stroke-dasharray: 5 3; }
  .chart .curve { fill: none; stroke-width: 2.5; stroke-linejoin: round; }
  .chart .spread { stroke: #4d7ea8; stroke-width: 2; }
  .chart .never { stroke: #d1453b; stroke-width: 2.5; }
  .chart .late { stroke-dasharray: 2 3; }
  @media (prefers-color-scheme: dark) {
    .chart text { fill: #a9b2c0; }
    .chart .headline, .chart .title, .chart .name { fill: #e8ebf1; }
    .chart .alert { fill: #ff8a80; }
    .chart .ground { fill: #0e1117; }
    .chart .grid { stroke: #2c3441; }
    .chart .bound { stroke: #e8ebf1; }
  }
</style>
)";

/// Adds `count` drawings at the bottom, each made by `draw(index, width)`. If there is room for two columns,
/// each drawing goes into the shorter column.
void add_columns(Drawing& picture, std::size_t count, const auto& draw) {
  constexpr double kGap = 40;
  const bool is_split = count > 1 && picture.width > kNarrowPicture;
  const double width = is_split ? (picture.width - kGap) / 2 : picture.width;
  std::vector<double> ends(is_split ? 2 : 1, picture.height);
  for (std::size_t index = 0; index < count; ++index) {
    const auto end = std::ranges::min_element(ends);
    const Drawing drawing = draw(index, width);
    picture.add_drawing(drawing, end == ends.begin() ? 0 : width + kGap, *end + 20);
    *end += 20 + drawing.height;
  }
}

std::string picture_of(const Chart& chart, double width) {
  const double margin = width > kNarrowPicture ? 30 : 4;
  Drawing picture = {width};
  picture.add_paragraph(chart.title, R"(class="headline")", 30);
  picture.height += 4;
  picture.add_paragraph(chart.subtitle);
  if (!chart.arrivals.empty()) {
    picture.height += 20;
    picture.add_title("Arrival over time");
    picture.add_paragraph(chart.arrivals_caption);
  }
  add_columns(picture, chart.arrivals.size(), [&](std::size_t index, double room) {
    return draw_arrivals(chart, chart.arrivals[index], room);
  });
  add_columns(picture, chart.panels.size(),
              [&](std::size_t index, double room) { return draw_bars(chart.panels[index], room); });
  if (!chart.warnings.empty()) picture.height += 20;
  for (const std::string& warning : chart.warnings) picture.add_paragraph(warning, R"(class="alert")");
  return fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"chart\" viewBox=\"0 0 {0} {1:.0f}\" role=\"img\" "
      "font-family=\"Inter, system-ui, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif\">\n"
      "<title>{2}</title>\n{3}<rect class=\"ground\" width=\"{0}\" height=\"{1:.0f}\"/>\n"
      "<g transform=\"translate({4} {4})\">\n{5}</g>\n</svg>\n",
      width + 2 * margin, picture.height + 2 * margin, markup(chart.title), kStyle, margin, picture.svg);
}

std::string table_of_points(const ArrivalPanel& panel) {
  std::string html =
      fmt::format("<table>\n<caption>{}{}the time until this share has arrived</caption>\n<tr><th>",
                  markup(panel.title), panel.title.empty() ? "" : ": ");
  for (const double share : kMarkedQuantiles) html += "<th class=\"number\">" + format_share(share);
  for (const ArrivalPanel::Curve& curve : panel.curves) {
    html += "\n<tr><td>" + markup(curve.name);
    for (const double share : kMarkedQuantiles) {
      const Duration time = curve.time_of(share);
      html += "<td class=\"number\">" + (time == kNever ? "-" : rounded_duration(time));
    }
  }
  return html + "\n</table>\n";
}

}  // namespace

std::string to_svg(const Chart& chart) { return picture_of(chart, kWidePicture); }

std::string to_html(const Chart& chart) {
  std::string tables;
  for (const ArrivalPanel& panel : chart.arrivals) tables += table_of_points(panel);
  return fmt::format(R"({}<title>{}</title>
<style>
  :root {{ --ground: #ffffff; }}
  body {{ max-width: 75rem; margin: 1rem auto; padding: 0 .5rem; }}
  table {{ max-width: 40rem; margin: 1.5rem 0; font-size: 14px; }} th, td {{ padding-right: .4rem; }} caption::first-letter {{ text-transform: uppercase; }}
  .narrow {{ display: none; max-width: 30rem; margin: auto; }}
  @media (max-width: 56rem) {{ .wide {{ display: none; }} .narrow {{ display: block; }} }}
  @media (prefers-color-scheme: dark) {{ :root {{ --ground: #0e1117; }} }}
</style>
<div class="wide">{}</div>
<div class="narrow">{}</div>
{}</html>
)",
                     head_of_plain_page(), markup(chart.title), to_svg(chart),
                     picture_of(chart, kNarrowPicture), tables);
}

}  // namespace hearsay::report
