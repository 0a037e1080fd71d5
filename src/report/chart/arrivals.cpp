#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/rounded.hpp"
#include "base/units.hpp"
#include "report/chart/drawing.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

using Curve = ArrivalPanel::Curve;

double share_of(std::size_t writes, const Curve& curve) {
  return static_cast<double>(writes) / static_cast<double>(curve.writes);
}

/// Draws one `ArrivalPanel`. Its logarithmic time axis covers the data of all arrival panels of the chart.
class ArrivalPainter {
 public:
  ArrivalPainter(const Chart& chart, const ArrivalPanel& panel, double width)
      : panel_(panel), drawing_{width}, right_(width - std::clamp(0.33 * width, 150.0, 200.0)) {
    for (const ArrivalPanel& each : chart.arrivals) {
      for (const DashedLine& line : each.lines) cover(line.value);
      for (const Curve& curve : each.curves) {
        const auto first = std::ranges::upper_bound(curve.times, 0);  // A logarithmic axis cannot show 0.
        if (first == curve.times.end()) continue;
        cover(static_cast<double>(*first));
        cover(static_cast<double>(curve.times.back()));
      }
    }
    max_ *= 1.4;
    min_ = std::min(min_ / 1.4, max_ / 10);
  }

  Drawing draw() && {
    drawing_.add_name(panel_.title);
    drawing_.add_labels(panel_.lines);
    double labels = 0;
    for (const Curve& curve : panel_.curves) labels += label_of(curve, 0).height;
    top_ = drawing_.height + 18;
    bottom_ = top_ + std::max({labels, 220.0, 0.3 * drawing_.width});
    draw_axes();
    for (const DashedLine& line : panel_.lines)
      drawing_.svg += fmt::format("<path class=\"bound\" d=\"M{:.1f} {:.1f}V{:.1f}\"/>\n", x_of(line.value),
                                  top_ - 10, bottom_);
    for (std::size_t curve = 0; curve < panel_.curves.size(); ++curve) draw_curve(curve);
    draw_labels(labels);
    drawing_.height = bottom_ + kToTicks + kLineHeight + 6;
    return std::move(drawing_);
  }

 private:
  static constexpr double kLeft = 48;
  static constexpr double kToLabel = 16;
  // The offset of the time labels, which must clear the label "0%".
  static constexpr double kToTicks = kLineHeight + 5;

  void cover(double time) {
    min_ = std::min(min_, std::max(time, 1.0));
    max_ = std::max(max_, time);
  }

  double x_of(double time) const {
    return kLeft + (right_ - kLeft) * std::log(std::max(time, min_) / min_) / std::log(max_ / min_);
  }

  double y_of(double share) const { return bottom_ - share * (bottom_ - top_); }

  void draw_axes() {
    for (const double share : {0.0, 0.25, 0.5, 0.75, 1.0}) {
      drawing_.svg +=
          fmt::format("<path class=\"grid\" d=\"M{} {:.1f}H{:.1f}\"/>\n", kLeft, y_of(share), right_);
      drawing_.add_text(kLeft - 6, y_of(share) + 5, format_share(share), R"(text-anchor="end")");
    }
    constexpr double kBetweenTicks = 60;
    const bool has_room = x_of(2 * min_) - kLeft >= kBetweenTicks;
    double last = -kBetweenTicks;
    for (Duration power = 1; static_cast<double>(power) <= max_; power *= 10)
      for (const Duration factor : {1, 2, 5}) {
        const auto time = static_cast<double>(factor * power);
        if (time < min_ || time > max_ || (factor > 1 && !has_room)) continue;
        drawing_.svg += fmt::format("<path class=\"grid\" d=\"M{:.1f} {:.1f}V{:.1f}\"/>\n", x_of(time), top_,
                                    bottom_ + 4);
        if (x_of(time) - last < kBetweenTicks - 1) continue;
        last = x_of(time);
        drawing_.add_text(last, bottom_ + kToTicks, rounded_duration(factor * power),
                          R"(text-anchor="middle")");
      }
    drawing_.add_text(kLeft, bottom_ + kToTicks + kLineHeight, "time since the write, logarithmic");
  }

  /// Draws one curve as a step function, with at most one step per pixel to keep the SVG small.
  void draw_curve(std::size_t index) {
    const Curve& curve = panel_.curves[index];
    const auto column = [&](std::size_t write) {
      return std::lround(x_of(static_cast<double>(curve.times[write])));
    };
    const auto add_steps = [&](std::size_t first, std::size_t end, std::string_view css_class) {
      std::string path = fmt::format("M{} {:.1f}", first == 0 ? std::lround(kLeft) : column(first - 1),
                                     y_of(share_of(first, curve)));
      for (std::size_t write = first; write < end; ++write)
        if (write + 1 == end || column(write + 1) > column(write))
          path += fmt::format("H{}V{:.1f}", column(write), y_of(share_of(write + 1, curve)));
      drawing_.svg += fmt::format("<path class=\"{}\" style=\"stroke: {}\" d=\"{}H{:.0f}\"/>\n", css_class,
                                  colour_of(index), path,
                                  end == curve.times.size() ? right_ : static_cast<double>(column(end)));
    };
    add_steps(0, curve.in_time, "curve");
    if (curve.in_time < curve.times.size()) add_steps(curve.in_time, curve.times.size(), "late curve");
    for (const double share : kMarkedQuantiles)
      if (const Duration time = curve.time_of(share); time != kNever)
        drawing_.svg += fmt::format(
            "<circle cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"4\" fill=\"{}\"><title>{}: {} within "
            "{}</title></circle>\n",
            x_of(static_cast<double>(time)), y_of(share), colour_of(index), markup(curve.name),
            format_share(share), rounded_duration(time));
  }

  Drawing label_of(const Curve& curve, std::size_t index) const {
    Drawing label = {drawing_.width - right_ - kToLabel};
    label.add_name(curve.name, fmt::format(R"( style="fill: {}")", colour_of(index)));
    for (const std::string& fact : curve.facts) label.add_paragraph(fact);
    label.height += 6;
    return label;
  }

  /// Draws each label next to the end of its curve, shifted as needed to avoid overlaps. `height_of_rest` is
  /// the total height of the labels not yet drawn.
  void draw_labels(double height_of_rest) {
    const auto end_of = [this](std::size_t curve) {
      return y_of(share_of(panel_.curves[curve].times.size(), panel_.curves[curve]));
    };
    std::vector<std::size_t> order(panel_.curves.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, {}, end_of);
    double free = 0;
    for (const std::size_t curve : order) {
      const Drawing label = label_of(panel_.curves[curve], curve);
      const double y = std::max(free, std::min(end_of(curve) - 10, bottom_ + 10 - height_of_rest));
      drawing_.svg += fmt::format("<path style=\"stroke: {}\" d=\"M{:.1f} {:.1f}L{:.1f} {:.1f}\"/>\n",
                                  colour_of(curve), right_, end_of(curve), right_ + kToLabel - 3, y + 10);
      drawing_.add_drawing(label, right_ + kToLabel, y);
      free = y + label.height;
      height_of_rest -= label.height;
    }
  }

  const ArrivalPanel& panel_;
  Drawing drawing_;
  double right_;
  double top_ = 0;
  double bottom_ = 0;
  double min_ = INFINITY;
  double max_ = 10;
};

}  // namespace

Duration ArrivalPanel::Curve::time_of(double share) const {
  const std::size_t rank = metrics::nearest_rank(writes, share);
  return rank <= times.size() ? times[rank - 1] : kNever;
}

Drawing draw_arrivals(const Chart& chart, const ArrivalPanel& panel, double width) {
  return ArrivalPainter(chart, panel, width).draw();
}

}  // namespace hearsay::report
