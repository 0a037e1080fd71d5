#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "report/slide.hpp"
#include "report/table.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

constexpr double kLeft = 112;
constexpr double kRight = 1500;
constexpr double kTop = 270;
constexpr double kBottom = 770;
constexpr double kApart = 100;  // least distance of texts on the axis

constexpr std::string_view kStyle = R"(<style>
  svg { --ground: #f7f8fa; --text: #151922; --quiet: #59616f; --grid: #dce0e7; --line: #2c40b8; --other: #7f8897; background: var(--ground); }
  @media (prefers-color-scheme: dark) {
    svg { --ground: #0e1117; --text: #e8ebf1; --quiet: #9aa4b4; --grid: #272e3a; --line: #93a3ff; --other: #6b7585; }
  }
  text { fill: var(--quiet); font-size: 22px; }
  .headline { fill: var(--text); font-size: 44px; font-weight: 650; letter-spacing: -1px; }
  .below { font-size: 24px; }
  .grid { stroke: var(--grid); stroke-width: 1.5; }
  .rate { stroke: var(--other); stroke-width: 3; fill: none; }
  .first .rate { stroke: var(--line); stroke-width: 5; }
  .first text { fill: var(--line); font-weight: 650; }
  .first circle { fill: var(--line); }
  circle { fill: var(--other); }
  .break { fill: var(--line); opacity: 0.14; }
</style>
)";

std::string markup(std::string_view text) {
  std::string safe;
  for (const char letter : xml_text(text)) {
    if (letter == '&')
      safe += "&amp;";
    else if (letter == '<')
      safe += "&lt;";
    else if (letter == '>')
      safe += "&gt;";
    else
      safe += letter;
  }
  return safe;
}

std::string text_at(double x, double y, std::string_view anchor, std::string_view text) {
  return fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\" text-anchor=\"{}\">{}</text>\n", x, y, anchor,
                     markup(text));
}

/// Writes `text` in as many lines as it needs, from `y` on. Moves `y` to where the next text begins.
std::string paragraph(std::string_view kind, double& y, double height, std::size_t columns,
                      const std::string& text) {
  std::string svg;
  const std::string lines = wrapped(text, 0, columns);
  std::string_view left = lines;
  for (; !left.empty(); y += height) {
    const std::string_view line = left.substr(0, left.find('\n'));
    svg += fmt::format("<text class=\"{}\" x=\"{}\" y=\"{:.1f}\">{}</text>\n", kind, kLeft, y, markup(line));
    left.remove_prefix(std::min(line.size() + 1, left.size()));
  }
  return svg;
}

double height_of(double rate) { return kBottom - rate * (kBottom - kTop); }

/// Maps values to positions in the picture.
class Scale {
 public:
  explicit Scale(const Slide& slide) : right_(slide.lines.size() > 1 ? kRight - 260 : kRight - 40) {
    for (const Slide::Line& line : slide.lines)
      for (const Slide::Point& point : line.points) take(point.x);
    for (const Slide::Tick& tick : slide.ticks) take(tick.x);
  }

  double operator()(double x) const {
    return greatest_ > least_ ? kLeft + 40 + (x - least_) / (greatest_ - least_) * (right_ - kLeft - 40)
                              : (kLeft + right_) / 2;
  }

 private:
  void take(double x) {
    least_ = empty_ ? x : std::min(least_, x);
    greatest_ = empty_ ? x : std::max(greatest_, x);
    empty_ = false;
  }

  double right_;  // the names of lines are right of this
  bool empty_ = true;
  double least_ = 0;
  double greatest_ = 0;
};

std::string frame(const Slide& slide, const Scale& scale) {
  std::string svg;
  for (const int percent : {0, 25, 50, 75, 100}) {
    const double y = height_of(percent / 100.0);
    svg += fmt::format("<path class=\"grid\" d=\"M{} {:.1f}H{}\"/>\n", kLeft, y, kRight);
    svg += text_at(kLeft - 12, y + 8, "end", fmt::format("{}%", percent));
  }
  double last = 0;
  for (const Slide::Tick& tick : slide.ticks) {
    const double x = scale(tick.x);
    if (x < last + kApart) continue;
    svg += text_at(x, kBottom + 38, "middle", tick.text);
    last = x;
  }
  svg += text_at(kRight, kBottom + 78, "end", slide.axis);
  return svg + text_at(kLeft, kTop - 26, "start", slide.measures);
}

std::string line_of(const Slide::Line& line, const Scale& scale, bool first) {
  std::string path;
  std::string marks;
  for (const Slide::Point& point : line.points) {
    const double x = scale(point.x);
    path += fmt::format("{}{:.1f} {:.1f}", path.empty() ? "M" : "L", x, height_of(point.rate));
    marks += fmt::format(
        "<path class=\"rate\" d=\"M{:.1f} {:.1f}V{:.1f}\"/><circle cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"6\"/>\n",
        x, height_of(point.interval.low), height_of(point.interval.high), x, height_of(point.rate));
  }
  return fmt::format("<g{}>\n<path class=\"rate\" d=\"{}\"/>\n{}</g>\n", first ? " class=\"first\"" : "",
                     path, marks);
}

/// Places each name beside the end of its line, so that names do not overlap.
std::string names_of(const Slide& slide, const Scale& scale) {
  constexpr double kHeight = 28;
  std::vector<const Slide::Line*> lines;
  for (const Slide::Line& line : slide.lines)
    if (!line.points.empty() && !line.name.empty()) lines.push_back(&line);
  std::ranges::sort(lines, std::greater(), [](const Slide::Line* line) { return line->points.back().rate; });
  std::string svg;
  double y = kTop - kHeight;
  auto below = static_cast<double>(lines.size());
  for (const Slide::Line* line : lines) {
    const Slide::Point& end = line->points.back();
    const double lowest = kBottom + 8 - --below * kHeight;  // the axis has texts of its own
    y = std::max(y + kHeight, std::min(height_of(end.rate) + 8, lowest));
    svg += fmt::format("<g{}>{}</g>\n", line == &slide.lines.front() ? " class=\"first\"" : "",
                       text_at(scale(end.x) + 18, y, "start", line->name));
  }
  return svg;
}

std::string break_of(const Slide::Break& breaking, const Scale& scale) {
  const double holds = scale(breaking.holds);
  const double fails = scale(breaking.fails);
  const double width = std::max(std::abs(fails - holds), 3.0);
  const bool up_to = holds < fails;
  return fmt::format("<rect class=\"break\" x=\"{:.1f}\" y=\"{}\" width=\"{:.1f}\" height=\"{}\"/>\n",
                     std::min(holds, fails), kTop, width, kBottom - kTop) +
         "<g class=\"first\">" +
         text_at(up_to ? holds - 12 : holds + 12, kBottom - 20, up_to ? "end" : "start", breaking.text) +
         "</g>\n";
}

}  // namespace

std::string to_svg(const Slide& slide) {
  const Scale scale(slide);
  std::string svg =
      "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 1600 900\" role=\"img\" "
      "font-family=\"Inter, system-ui, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif\">\n";
  svg += fmt::format("<title>{}</title>\n<desc>{}</desc>\n", markup(slide.headline), markup(slide.below));
  svg += kStyle;
  double y = 76;
  svg += paragraph("headline", y, 50, 54, slide.headline);
  y -= 4;
  svg += paragraph("below", y, 30, 108, slide.below);
  svg += frame(slide, scale) + names_of(slide, scale);
  if (slide.breaking) svg += break_of(*slide.breaking, scale);
  for (const Slide::Line& line : slide.lines)
    if (!line.points.empty()) svg += line_of(line, scale, &line == &slide.lines.front());
  return svg + "</svg>\n";
}

std::string to_html(const Slide& slide) {
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>{}</title>\n"
      "<style>body {{ margin: 0; }} svg {{ display: block; width: 100%; max-height: 100vh; "
      "}}</style>\n{}</html>\n",
      markup(slide.headline), to_svg(slide));
}

}  // namespace hearsay::report
