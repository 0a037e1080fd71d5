#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "report/characters.hpp"
#include "report/chart/chart.hpp"
#include "report/chart/scale.hpp"
#include "report/table.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

using PointMark = Chart::Point::Mark;

constexpr double kLeft = 80;
constexpr double kRight = 1520;
constexpr double kLetter = 13;  // the usual width of a letter

// Image viewers and converters know no CSS variables, so each rule has its colours.
constexpr std::string_view kStyle = R"(<style>
  text { fill: #59616f; font-size: 22px; }
  .headline { fill: #151922; font-size: 42px; font-weight: 600; }
  .title { fill: #151922; font-weight: 600; }
  .alert { fill: #b3261e; font-size: 24px; }
  .below { font-size: 24px; }
  .ground, .hollow { fill: #ffffff; }
  .grid { stroke: #dce0e7; stroke-width: 1.5; }
  .bound { stroke: #151922; stroke-width: 2; stroke-dasharray: 10 6; }
  .ring { stroke: #151922; stroke-width: 3; fill: none; }
  @media (prefers-color-scheme: dark) {
    text { fill: #9aa4b4; }
    .headline, .title { fill: #e8ebf1; }
    .alert { fill: #ff8a80; }
    .ground, .hollow { fill: #0e1117; }
    .grid { stroke: #272e3a; }
    .bound, .ring { stroke: #e8ebf1; }
  }
</style>
)";

/// The colours are legible on a light and on a dark ground.
std::string colour_of_line(std::size_t line) {
  constexpr std::array kColours = {"#2f6fdb", "#e0700b", "#169c6b", "#cc3f9e",
                                   "#8a63d2", "#a68a00", "#17a2c4", "#d1453b"};
  if (line < kColours.size()) return kColours.at(line);
  constexpr double kGoldenAngle = 2.39996;
  const auto part = [line](double shift) {
    return std::lround(130 + 95 * std::cos(kGoldenAngle * static_cast<double>(line) + shift));
  };
  return fmt::format("#{:02x}{:02x}{:02x}", part(0), part(2.094), part(4.189));
}

double width_of_text(std::string_view text) { return kLetter * static_cast<double>(width(text)); }

std::string text_at(double x, double y, std::string_view anchor, std::string_view text,
                    std::string_view kind = "") {
  return fmt::format("<text{} x=\"{:.1f}\" y=\"{:.1f}\" text-anchor=\"{}\">{}</text>\n",
                     kind.empty() ? "" : fmt::format(" class=\"{}\"", kind), x, y, anchor, markup(text));
}

/// Writes `text` in as many lines as it needs, below `y`. Moves `y` to its last line.
std::string paragraph(std::string_view kind, double x, double& y, double height, std::size_t columns,
                      const std::string& text) {
  std::string svg;
  const std::string lines = wrapped(text, 0, columns);
  for (std::string_view left = lines; !left.empty();) {
    const std::string_view line = left.substr(0, left.find('\n'));
    y += height;
    svg += text_at(x, y, "start", line, kind);
    left.remove_prefix(std::min(line.size() + 1, left.size()));
  }
  return svg;
}

std::string marker(double x, double y, PointMark mark, const std::string& colour, bool is_infinite = false) {
  const std::string fill =
      mark == PointMark::missed ? R"(class="hollow")"
      : mark == PointMark::undecided
          ? fmt::format(R"(fill="{}" fill-opacity="0.35" stroke-dasharray="3 3")", colour)
          : fmt::format(R"(fill="{}")", colour);
  const std::string shape = is_infinite ? fmt::format(R"(path d="M{:.1f} {:.1f}l8 14h-16z")", x, y - 9)
                                        : fmt::format(R"(circle cx="{:.1f}" cy="{:.1f}" r="6")", x, y);
  return fmt::format("<{} {} stroke=\"{}\" stroke-width=\"3\"/>\n", shape, fill, colour);
}

std::string ring(double x, double y) {
  return fmt::format("<circle class=\"ring\" cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"15\"/>\n", x, y);
}

/// Draws one panel between four edges.
class PanelPainter {
 public:
  PanelPainter(const Chart& chart, std::size_t panel, double left, double right, double top, double bottom)
      : chart_(chart),
        panel_(panel),
        scale_(chart, panel),
        left_(left),
        right_(right),
        top_(top),
        bottom_(bottom) {
    for (const Chart::Line& line : chart.lines)
      for (const Chart::Point& point : line.points) {
        min_x_ = std::min(min_x_, point.x);
        max_x_ = std::max(max_x_, point.x);
      }
    for (const Chart::Tick& tick : chart.ticks) {
      min_x_ = std::min(min_x_, tick.x);
      max_x_ = std::max(max_x_, tick.x);
    }
  }

  std::string draw() const {
    std::string svg = grid() + (chart_.breaking ? breaking_point(*chart_.breaking) : "");
    for (const MetricBound& bound : chart_.panels[panel_].bounds)
      svg += fmt::format("<path class=\"bound\" d=\"M{:.1f} {:.1f}H{:.1f}\"/>\n", left_, y_of(bound.value),
                         right_);
    for (std::size_t line = 0; line < chart_.lines.size(); ++line) svg += curve(line);
    return svg;
  }

  std::string title() const {
    std::string text = chart_.panels[panel_].title;
    const char* lead = " (bound ";
    for (const MetricBound& bound : chart_.panels[panel_].bounds)
      text += fmt::format("{}{}{}", std::exchange(lead, ", "), bound.is_lower ? "≥" : "≤",
                          scale_.format(bound.value));
    return chart_.panels[panel_].bounds.empty() ? text : text + ')';
  }

  /// Returns the room that the labels and the name of the axis need.
  double height_of_axis() const {
    std::size_t lowest = 0;
    for (const auto& [tick, level] : placed_ticks()) lowest = std::max(lowest, level);
    return 68 + kLevel * static_cast<double>(lowest);
  }

 private:
  static constexpr double kLevel = 26;

  double x_of(double x) const {
    constexpr double kMargin = 36;
    if (max_x_ <= min_x_) return (left_ + right_) / 2;
    return left_ + kMargin + (x - min_x_) / (max_x_ - min_x_) * (right_ - left_ - 2 * kMargin);
  }

  double y_of(double value) const { return bottom_ - scale_.height_of(value) * (bottom_ - top_); }

  /// A value is left out if its text would touch that of another one.
  std::string grid() const {
    std::string svg;
    double last = INFINITY;
    for (const double value : scale_.ticks()) {
      const double y = y_of(value);
      if (last - y < 24) continue;
      last = y;
      svg += fmt::format("<path class=\"grid\" d=\"M{:.1f} {:.1f}H{:.1f}\"/>\n", left_, y, right_) +
             text_at(left_ - 10, y + 8, "end", scale_.format(value));
    }
    for (const auto& [tick, level] : placed_ticks())
      svg += text_at(x_of(tick.x), bottom_ + 36 + kLevel * static_cast<double>(level), "middle", tick.text);
    return svg + text_at((left_ + right_) / 2, bottom_ + height_of_axis(), "middle", chart_.axis);
  }

  /// A label that would touch another one goes a level lower.
  std::vector<std::pair<Chart::Tick, std::size_t>> placed_ticks() const {
    std::vector<Chart::Tick> ticks = chart_.ticks;
    std::ranges::stable_sort(ticks, {}, &Chart::Tick::x);
    std::vector<std::pair<Chart::Tick, std::size_t>> placed;
    std::vector<double> taken;  // Each level is full up to there.
    for (const Chart::Tick& tick : ticks) {
      const double half = width_of_text(tick.text) / 2 + 5;
      auto level = std::ranges::find_if(taken, [&](double end) { return end <= x_of(tick.x) - half; });
      if (level == taken.end()) level = taken.insert(level, 0);
      *level = x_of(tick.x) + half;
      placed.emplace_back(tick, static_cast<std::size_t>(level - taken.begin()));
    }
    return placed;
  }

  /// The lines are a little apart, so that equal values do not hide each other. An infinite value ends a
  /// line.
  std::string curve(std::size_t line) const {
    const auto lines = static_cast<double>(chart_.lines.size());
    const double shift =
        chart_.breaking ? 0 : (static_cast<double>(line) - (lines - 1) / 2) * std::min(14.0, 48 / lines);
    const std::string colour = colour_of_line(line);
    std::vector<Chart::Point> points = chart_.lines[line].points;
    std::ranges::stable_sort(points, {}, &Chart::Point::x);
    std::string path;
    std::string bars;
    std::string markers;
    bool is_joined = false;
    for (const Chart::Point& point : points) {
      const std::optional<Chart::Value>& value = point.values[panel_];
      const bool was_joined = std::exchange(is_joined, value && std::isfinite(value->value));
      if (!value) continue;
      const double x = x_of(point.x) + shift;
      if (is_joined) path += fmt::format("{}{:.1f} {:.1f}", was_joined ? "L" : "M", x, y_of(value->value));
      if (value->interval)
        bars +=
            fmt::format("M{:.1f} {:.1f}V{:.1f}", x, y_of(value->interval->low), y_of(value->interval->high));
      markers += marker(x, y_of(value->value), point.mark, colour, !is_joined);
      if (point.is_cheapest) markers += ring(x, y_of(value->value));
    }
    const auto stroke = [&](const std::string& data, std::string_view look) {
      return data.empty()
                 ? ""
                 : fmt::format("<path d=\"{}\" fill=\"none\" stroke=\"{}\" {}/>\n", data, colour, look);
    };
    return stroke(bars, R"(stroke-width="2" opacity="0.55")") + stroke(path, R"(stroke-width="3.5")") +
           markers;
  }

  std::string breaking_point(const Chart::Break& breaking) const {
    const double holds = x_of(breaking.holds);
    const double fails = x_of(breaking.fails);
    const std::string text = (holds < fails ? "holds up to " : "holds from ") + breaking.text;
    const double half = width_of_text(text) / 2;
    return fmt::format(
               "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\" fill=\"{}\" "
               "opacity=\"0.14\"/>\n",
               std::min(holds, fails), top_, std::max(std::abs(fails - holds), 3.0), bottom_ - top_,
               colour_of_line(0)) +
           text_at(std::max(left_ + half, std::min(holds, right_ - half)), top_ - 14, "middle", text);
  }

  const Chart& chart_;
  std::size_t panel_;
  ValueScale scale_;
  double left_;
  double right_;
  double top_;
  double bottom_;
  double min_x_ = INFINITY;
  double max_x_ = -INFINITY;
};

/// Explains the colours and the markers below `y`. Moves `y` to its last line.
std::string legend_of(const Chart& chart, double& y) {
  std::string svg;
  double x = kRight;
  const auto add = [&](const std::string& text, PointMark mark, const std::string& colour,
                       bool is_infinite = false) {
    const double length = 70 + width_of_text(text);
    if (x + length > kRight) {
      x = kLeft;
      y += 38;
    }
    svg += marker(x + 16, y - 7, mark, colour, is_infinite) + text_at(x + 40, y, "start", text);
    x += length;
  };
  bool has_cheapest = false;
  bool has_undecided = false;
  bool has_infinite = false;
  for (std::size_t line = 0; line < chart.lines.size(); ++line) {
    if (!chart.lines[line].name.empty()) add(chart.lines[line].name, PointMark::plain, colour_of_line(line));
    for (const Chart::Point& point : chart.lines[line].points) {
      has_cheapest |= point.is_cheapest;
      has_undecided |= point.mark == PointMark::undecided;
      for (const std::optional<Chart::Value>& each : point.values)
        has_infinite |= each && std::isinf(each->value);
    }
  }
  x = kRight;
  const std::string grey = "#7f8897";
  if (chart.has_bounds) {
    add("meets all bounds", PointMark::plain, grey);
    add("does not", PointMark::missed, grey);
  }
  if (has_undecided) add("not proven", PointMark::undecided, grey);
  if (has_cheapest) {
    add("cheapest", PointMark::plain, grey);
    svg += ring(x - width_of_text("cheapest") - 54, y - 7);
  }
  if (has_infinite) add("never, or after the deadline", PointMark::plain, grey, true);
  return svg;
}

/// Draws the panels below `y`, up to three side by side. Moves `y` to their end.
std::string panels_of(const Chart& chart, double& y) {
  constexpr double kForValues = 92;
  constexpr double kGap = 24;
  const std::size_t count = chart.panels.size();
  const std::size_t columns = count == 4 ? 2 : std::clamp<std::size_t>(count, 1, 3);
  const double panel_width = (kRight - kLeft + kGap) / static_cast<double>(columns);
  const double height = count > columns ? 270 : 420;
  std::string svg;
  for (std::size_t first = 0; first < count; first += columns) {
    const std::size_t end = std::min(first + columns, count);
    const auto left_of = [&](std::size_t panel) {
      return kLeft + static_cast<double>(panel - first) * panel_width;
    };
    const auto painter = [&](std::size_t panel, double top) {
      return PanelPainter(chart, panel, left_of(panel) + kForValues, left_of(panel) + panel_width - kGap, top,
                          top + height);
    };
    double top = y;
    for (std::size_t panel = first; panel < end; ++panel) {
      double line = y + 34;
      const auto letters = static_cast<std::size_t>((panel_width - kGap) / (kLetter + 1));
      svg += paragraph("title", left_of(panel), line, 28.0, letters, painter(panel, 0).title());
      top = std::max(top, line + (chart.breaking ? 54 : 34));
    }
    for (std::size_t panel = first; panel < end; ++panel) svg += painter(panel, top).draw();
    y = top + height + painter(first, top).height_of_axis();
  }
  return svg;
}

}  // namespace

std::string to_svg(const Chart& chart) {
  double y = 30;
  std::string body = paragraph("headline", kLeft, y, 52, 54, chart.headline);
  y += 14;
  body += paragraph("alert", kLeft, y, 32, 108, chart.alert);
  body += paragraph("below", kLeft, y, 32, 108, chart.below);
  y += 10;
  body += legend_of(chart, y);
  body += panels_of(chart, y);
  y += 24;
  body += paragraph("footnote", kLeft, y, 28, 118, chart.scenario);
  body += paragraph("footnote", kLeft, y, 28, 118, chart.footnote);
  return fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 1600 {0}\" role=\"img\" "
      "font-family=\"Inter, system-ui, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif\">\n"
      "<title>{1}</title>\n<desc>{2}</desc>\n{3}<rect class=\"ground\" width=\"1600\" "
      "height=\"{0}\"/>\n{4}</svg>\n",
      std::lround(y + 40), markup(chart.headline), markup(chart.below), kStyle, body);
}

std::string to_html(const Chart& chart) {
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>{}</title>\n"
      "<style>body {{ margin: 0; }} svg {{ display: block; width: 100%; max-height: 100vh; "
      "}}</style>\n{}</html>\n",
      markup(chart.headline), to_svg(chart));
}

}  // namespace hearsay::report
