#include "report/chart/scale.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/units.hpp"

namespace hearsay::report {
namespace {

/// Returns the least of 1, 2, 5, 10, 20 and so on that is at least `min`.
double round_step(double min) {
  const double power = std::pow(10, std::floor(std::log10(std::max(min, 1.0))));
  for (const double factor : {1, 2, 5})
    if (factor * power >= min) return factor * power;
  return 10 * power;
}

}  // namespace

ValueScale::ValueScale(const Chart& chart, std::size_t panel) : unit_(chart.panels[panel].unit) {
  std::vector<double> values;
  for (const MetricBound& bound : chart.panels[panel].bounds) values.push_back(bound.value);
  for (const Chart::Line& line : chart.lines)
    for (const Chart::Point& point : line.points)
      if (const std::optional<Chart::Value>& each = point.values[panel]; each && std::isfinite(each->value))
        values.insert(values.end(), {each->value, each->interval ? each->interval->low : each->value});
  if (values.empty()) values = {0};
  const auto [min, max] = std::ranges::minmax(values);
  if (unit_ != Chart::Panel::Unit::share) {
    constexpr double kHeadroom = 1.05;
    const double step = round_step(kHeadroom * max / 5);
    for (int i = 0; i < 2 || ticks_.back() < kHeadroom * max; ++i) ticks_.push_back(i * step);
    return;
  }
  is_stretched_ = max >= 0.9;
  ticks_ = is_stretched_ ? std::vector<double>{0, 0.5, 0.9, 0.95, 0.99, 0.995, 0.999, 1}
                         : std::vector<double>{0, 0.25, 0.5, 0.75, 1};
  while (is_stretched_ && ticks_.size() > 4 && ticks_[1] < min) ticks_.erase(ticks_.begin());
}

double ValueScale::stretched(double value) const {
  constexpr double kNearAll = 3e-4;  // The axis is linear within this distance of 100%.
  return is_stretched_ ? -std::log(std::max(1 - value, 0.0) + kNearAll) : value;
}

double ValueScale::height_of(double value) const {
  if (std::isinf(value)) return 1;
  const double bottom = stretched(ticks_.front());
  return (stretched(value) - bottom) / (stretched(ticks_.back()) - bottom);
}

std::string ValueScale::format(double value) const {
  if (unit_ == Chart::Panel::Unit::share) return format_share(value);
  if (unit_ == Chart::Panel::Unit::time) return format_duration(std::llround(value));
  if (value >= 1e6) return fmt::format("{:.6g}M", value / 1e6);
  return value >= 1e4 ? fmt::format("{:.6g}k", value / 1e3) : fmt::format("{:.6g}", value);
}

}  // namespace hearsay::report
