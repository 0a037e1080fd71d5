#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/units.hpp"
#include "results/report/slide.hpp"
#include "results/report/table.hpp"
#include "results/report/xml_text.hpp"

namespace hearsay::report {
namespace {

constexpr double kLeft = 112;
constexpr double kRight = 1500;
constexpr double kMiddle = 720;  // where panels begin, if they stand beside the rate
constexpr double kTop = 270;
constexpr double kBottom = 770;
constexpr double kRateBottom = 490;  // if the latency stands below the rate
constexpr double kLatencyTop = 570;
constexpr double kApart = 100;  // least distance of texts on the axis
constexpr double kLetter = 13;  // the usual width of a letter there

constexpr std::string_view kStyle = R"(<style>
  svg { --ground: #f7f8fa; --text: #151922; --quiet: #59616f; --grid: #dce0e7; --line: #2c40b8; --other: #7f8897; --alert: #b3261e; background: var(--ground); }
  @media (prefers-color-scheme: dark) {
    svg { --ground: #0e1117; --text: #e8ebf1; --quiet: #9aa4b4; --grid: #272e3a; --line: #93a3ff; --other: #6b7585; --alert: #ff8a80; }
  }
  text { fill: var(--quiet); font-size: 22px; }
  .headline { fill: var(--text); font-size: 44px; font-weight: 650; letter-spacing: -1px; }
  .alert { fill: var(--alert); font-size: 24px; }
  .below { font-size: 24px; }
  .grid { stroke: var(--grid); stroke-width: 1.5; }
  .rate { stroke: var(--other); stroke-width: 3; fill: none; }
  .first .rate { stroke: var(--line); stroke-width: 5; }
  .first text { fill: var(--line); font-weight: 650; }
  .first circle { fill: var(--line); }
  circle { fill: var(--other); }
  .first .tail { stroke-width: 3; stroke-dasharray: 3 9; stroke-linecap: round; }
  .first circle.tail { fill: var(--ground); stroke: var(--line); stroke-dasharray: none; }
  .break { fill: var(--line); opacity: 0.14; }
</style>
)";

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

/// The top of an axis that shows this value: an even number of round steps.
std::int64_t round_top(double value) {
  for (std::int64_t power = 1;; power *= 10)
    for (const std::int64_t factor : {2, 4, 6, 8, 10})
      if (static_cast<double>(factor * power) >= value) return factor * power;
}

/// "400k", for a round number.
std::string short_number(std::int64_t number) {
  if (number >= 1'000'000) return fmt::format("{}M", number / 1'000'000);
  return number >= 10'000 ? fmt::format("{}k", number / 1'000) : std::to_string(number);
}

/// Maps values to positions in the picture.
class Scale {
 public:
  /// For a plot between two places. `margin` stays free at its right.
  Scale(const Slide& slide, double left, double right, double margin)
      : left_(left), right_(right), margin_(margin) {
    for (const Slide::Line& line : slide.lines)
      for (const Slide::Point& point : line.points) take(point.x);
    for (const Slide::Tick& tick : slide.ticks) take(tick.x);
    for (const Slide::Line& line : slide.lines)
      for (const Slide::Point& point : line.points)
        for (const auto& shown : {point.p50, &line == &slide.lines.front() ? point.p99 : std::nullopt})
          if (shown) longest_ = std::max(longest_, round_top(static_cast<double>(*shown)));
  }

  double left() const { return left_; }
  double right() const { return right_; }

  /// The top of the axis of latency: an even number of round steps. 0: the picture has no latency.
  Duration longest() const { return longest_; }

  double of_rate(double rate) const {
    const double bottom = longest_ > 0 ? kRateBottom : kBottom;
    return bottom - rate * (bottom - kTop);
  }

  double of_latency(Duration latency) const {
    return kBottom - static_cast<double>(latency) / static_cast<double>(longest_) * (kBottom - kLatencyTop);
  }

  double operator()(double x) const {
    return greatest_ > least_
               ? left_ + 40 + (x - least_) / (greatest_ - least_) * (right_ - margin_ - left_ - 40)
               : (left_ + right_ - margin_) / 2;
  }

 private:
  void take(double x) {
    least_ = empty_ ? x : std::min(least_, x);
    greatest_ = empty_ ? x : std::max(greatest_, x);
    empty_ = false;
  }

  double left_;
  double right_;
  double margin_;
  bool empty_ = true;
  double least_ = 0;
  double greatest_ = 0;
  Duration longest_ = 0;
};

std::string gridline(const Scale& scale, double y, const std::string& text) {
  return fmt::format("<path class=\"grid\" d=\"M{} {:.1f}H{}\"/>\n", scale.left(), y, scale.right()) +
         text_at(scale.left() - 12, y + 8, "end", text);
}

std::string ticks_of(const Slide& slide, const Scale& scale) {
  std::string svg;
  double last = 0;
  for (const Slide::Tick& tick : slide.ticks) {
    const double x = scale(tick.x);
    if (x < last + std::max(kApart, last == 0 ? 0 : kLetter * static_cast<double>(tick.text.size())))
      continue;
    svg += text_at(x, kBottom + 38, "middle", tick.text);
    last = x;
  }
  return svg;
}

std::string frame(const Slide& slide, const Scale& scale) {
  std::string svg;
  for (int percent = 0; percent <= 100; percent += scale.longest() > 0 ? 50 : 25)
    svg += gridline(scale, scale.of_rate(percent / 100.0), fmt::format("{}%", percent));
  if (scale.longest() > 0) {
    for (const Duration latency : {Duration{0}, scale.longest() / 2, scale.longest()})
      svg += gridline(scale, scale.of_latency(latency), format_duration(latency));
    svg +=
        text_at(kLeft, kLatencyTop - 26, "start",
                fmt::format("commit latency: p50, and p99 dotted{}",
                            slide.panels.empty() ? ". A line ends where too many miss their deadline" : ""));
  }
  return svg + ticks_of(slide, scale) + text_at(kLeft, kTop - 26, "start", slide.measures);
}

std::string line_of(const Slide::Line& line, const Scale& scale, bool first) {
  std::string path;
  std::string marks;
  for (const Slide::Point& point : line.points) {
    const double x = scale(point.x);
    path += fmt::format("{}{:.1f} {:.1f}", path.empty() ? "M" : "L", x, scale.of_rate(point.rate));
    marks += fmt::format(
        "<path class=\"rate\" d=\"M{:.1f} {:.1f}V{:.1f}\"/><circle cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"6\"/>\n",
        x, scale.of_rate(point.interval.low), scale.of_rate(point.interval.high), x,
        scale.of_rate(point.rate));
  }
  return fmt::format("<g{}>\n<path class=\"rate\" d=\"{}\"/>\n{}</g>\n", first ? " class=\"first\"" : "",
                     path, marks);
}

/// A line with marks. It has a gap where `height` gives a point none.
std::string curve_of(const Slide::Line& line,
                     const std::function<std::optional<double>(const Slide::Point&)>& height,
                     std::string_view look, const Scale& scale, bool first) {
  std::string path;
  std::string marks;
  bool goes_on = false;
  for (const Slide::Point& point : line.points) {
    const std::optional<double> y = height(point);
    if (y) {
      path += fmt::format("{}{:.1f} {:.1f}", goes_on ? "L" : "M", scale(point.x), *y);
      marks += fmt::format("<circle class=\"{}\" cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"6\"/>\n", look,
                           scale(point.x), *y);
    }
    goes_on = y.has_value();
  }
  if (path.empty()) return "";
  return fmt::format("<g{}>\n<path class=\"rate {}\" d=\"{}\"/>\n{}</g>\n", first ? " class=\"first\"" : "",
                     look, path, marks);
}

/// One quantile of the latency. The line has a gap where the quantile falls on a lost version.
std::string latencies_of(const Slide::Line& line, std::optional<Duration> Slide::Point::*quantile,
                         const Scale& scale, bool first) {
  const auto height = [&](const Slide::Point& point) {
    return point.*quantile ? std::optional(scale.of_latency(*(point.*quantile))) : std::nullopt;
  };
  return curve_of(line, height, quantile == &Slide::Point::p99 ? "tail" : "median", scale, first);
}

/// The panels stand in two columns, at the heights of the rate and of the latency.
std::string panel_of(const Slide& slide, std::size_t number) {
  constexpr double kForTexts = 110;
  const double begin = slide.has_rate ? kMiddle : kLeft - kForTexts;
  const double width = (kRight - begin) / 2;
  const double left = begin + (number % 2 == 0 ? 0 : width);
  const Scale scale(slide, left + kForTexts, left + width, 30);
  const auto [top, bottom] = number < 2 ? std::pair(kTop, kRateBottom) : std::pair(kLatencyTop, kBottom);
  std::int64_t most = 2;
  for (const Slide::Line& line : slide.lines)
    for (const Slide::Point& point : line.points)
      most = std::max(most, round_top(point.figures[number].value_or(0)));
  const auto y_of = [most, top = top, bottom = bottom](double value) {
    return bottom - value / static_cast<double>(most) * (bottom - top);
  };

  std::string svg = text_at(scale.left(), top - 26, "start", slide.panels[number].title);
  for (const std::int64_t value : {std::int64_t{0}, most / 2, most})
    svg += gridline(scale, y_of(static_cast<double>(value)),
                    slide.panels[number].is_time ? format_duration(value) : short_number(value));
  const auto height = [&](const Slide::Point& point) {
    return point.figures[number] ? std::optional(y_of(*point.figures[number])) : std::nullopt;
  };
  for (const Slide::Line& line : slide.lines)
    svg += curve_of(line, height, "median", scale, &line == &slide.lines.front());
  return svg + (number < 2 ? ticks_of(slide, scale) : "");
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
    const double lowest = scale.of_rate(0) + 8 - --below * kHeight;  // the axis has texts of its own
    y = std::max(y + kHeight, std::min(scale.of_rate(end.rate) + 8, lowest));
    svg += fmt::format("<g{}>{}</g>\n", line == &slide.lines.front() ? " class=\"first\"" : "",
                       text_at(scale(end.x) + 18, y, "start", line->name));
  }
  return svg;
}

/// Panels leave no room for names beside the lines, so these stand below the picture.
std::string legend_of(const Slide& slide) {
  if (slide.lines.size() < 2) return "";
  const std::string others = slide.lines.size() == 2 ? slide.lines.back().name : "the other settings";
  return "<g class=\"first\">" + text_at(800 - 20, kBottom + 112, "end", "● " + slide.lines.front().name) +
         "</g>\n" + text_at(800 + 20, kBottom + 112, "start", "● " + others);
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
  const bool has_panels = !slide.panels.empty();
  const Scale scale(slide, kLeft, has_panels ? kMiddle : kRight,
                    slide.lines.size() > 1 && !has_panels ? 260 : 40);
  double end = kBottom + (has_panels && slide.lines.size() > 1 ? 146 : 112);
  const std::string footnote = paragraph("footnote", end, 28, 118, slide.footnote);
  double above = 0;
  const std::string alert = paragraph("alert", above, 30, 108, slide.alert);
  const double top = alert.empty() ? 0 : -above - 20;
  std::string svg = fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 {} 1600 {}\" role=\"img\" "
      "font-family=\"Inter, system-ui, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif\">\n",
      top, (footnote.empty() ? 900 : end - 10) - top);
  svg += fmt::format("<title>{}</title>\n<desc>{}</desc>\n", markup(slide.headline), markup(slide.below));
  svg += kStyle;
  if (!alert.empty()) svg += fmt::format("<g transform=\"translate(0 {})\">\n{}</g>\n", top + 50, alert);
  double y = 76;
  svg += paragraph("headline", y, 50, 54, slide.headline);
  y -= 4;
  svg += paragraph("below", y, 30, 108, slide.below);
  svg += text_at(kLeft, kBottom + 78, "start", slide.scenario) +
         text_at(kRight, kBottom + 78, "end", slide.axis) + footnote;
  for (std::size_t number = 0; number < slide.panels.size(); ++number) svg += panel_of(slide, number);
  svg += has_panels ? legend_of(slide) : names_of(slide, scale);
  if (!slide.has_rate) return svg + "</svg>\n";

  svg += frame(slide, scale);
  if (slide.breaking) svg += break_of(*slide.breaking, scale);
  for (const Slide::Line& line : slide.lines) {
    const bool first = &line == &slide.lines.front();
    if (!line.points.empty()) svg += line_of(line, scale, first);
    if (first) svg += latencies_of(line, &Slide::Point::p99, scale, first);
    svg += latencies_of(line, &Slide::Point::p50, scale, first);
  }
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
