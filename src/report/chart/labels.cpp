#include "report/chart/labels.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "report/compare/cells.hpp"

namespace hearsay::report {

/// If the loss of some row is unknown, all labels fall back to the values as they were set.
void AxisLabels::add(const std::string& value, const metrics::Losses& losses) {
  if (loss_in_words(losses, units_).empty()) units_.clear();
  rows_[value].push_back(losses);
}

std::string AxisLabels::axis() const {
  if (units_.empty()) return key_.empty() ? "scenario" : short_key(key_);
  std::string text;
  for (const LossName& unit : units_)
    text.append(text.empty() ? "measured loss of " : " / ").append(unit.plural);
  return is_aimed_ ? fmt::format("{} ({})", short_key(key_), text) : text;
}

std::string AxisLabels::tick(const std::string& value) const {
  std::string text;
  for (const LossName& unit : units_) text += (text.empty() ? "" : " / ") + loss_range(rows_.at(value), unit);
  return text.empty() ? value : is_aimed_ ? fmt::format("{} ({})", value, text) : text;
}

/// A headline has room for one unit. The last one does the most harm. Null: the headline shows the value as
/// it was set.
const LossName* AxisLabels::unit_of_headline(const metrics::Losses& losses) const {
  return units_.empty() || is_aimed_ || !loss_rate(losses, units_.back()) ? nullptr : &units_.back();
}

std::string AxisLabels::place(const std::string& value, const metrics::Losses& losses) const {
  if (key_.empty()) return value;
  if (is_aimed_) return "a targeted loss of " + value;
  const LossName* const unit = unit_of_headline(losses);
  return unit == nullptr ? named(key_, value) : "a loss of " + loss_in_words(losses, {*unit});
}

std::string AxisLabels::brief(const std::string& value, const metrics::Losses& losses) const {
  const LossName* const unit = unit_of_headline(losses);
  return unit == nullptr ? value : loss_cell(losses, *unit);
}

std::map<std::string, std::string> AxisLabels::measured_losses() const {
  std::map<std::string, std::string> all;
  if (units_.empty() || is_aimed_) return all;
  for (const auto& [value, losses] : rows_) all[name_of_row("", {{key_, value}})] = tick(value);
  return all;
}

std::string loss_range(const std::vector<metrics::Losses>& rows, const LossName& unit) {
  constexpr double kPoint = 0.01;
  std::map<double, const metrics::Losses*> by_rate;
  metrics::Losses total;
  for (const metrics::Losses& row : rows)
    if (const std::optional<double> rate = loss_rate(row, unit)) {
      by_rate[*rate] = &row;
      metrics::add(total, row);
    }
  if (by_rate.empty() || by_rate.rbegin()->first - by_rate.begin()->first < kPoint)
    return loss_cell(total, unit);
  return loss_cell(*by_rate.begin()->second, unit) + ".." + loss_cell(*by_rate.rbegin()->second, unit);
}

}  // namespace hearsay::report
