#include "report/chart/row_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "regression/samples.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/run/result_tables.hpp"

namespace hearsay::report {
namespace {

/// Returns the scenario key that varies between the curves of one panel: a loss probability if one varies,
/// otherwise the key with the most values. Returns "" if no key varies.
std::string key_of_curves(const ComparisonResult& comparison) {
  std::map<std::string, std::set<std::string>> values;
  for (const VariantResult& row : comparison.rows)
    for (const Setting& setting : row.settings) values[setting.key].insert(setting.value);
  std::erase_if(values, [](const auto& each) { return each.second.size() < 2; });
  const auto best = std::ranges::max_element(values, {}, [&](const auto& each) {
    return std::pair(is_loss_key(each.first, comparison.rows.front().result.scenario), each.second.size());
  });
  return best == values.end() ? "" : best->first;
}

/// Sets `name.mark` and `name.why` if the row fails or is inconclusive.
void add_mark(const ComparisonResult& comparison, const VariantResult& row, RowName& name) {
  const verdict::ScenarioResult& evaluation = row.result.evaluation;
  std::vector<std::string> failures;
  std::vector<std::string> inconclusive_reasons = evaluation.bugs;
  inconclusive_reasons.append_range(evaluation.reasons);
  for (std::size_t i = 0; i < evaluation.expectations.size(); ++i) {
    const verdict::ExpectationResult& evaluated = evaluation.expectations[i];
    if (evaluated.severity != scenario::Severity::fail || evaluated.verdict == verdict::Verdict::pass ||
        evaluated.is_waived)
      continue;
    const scenario::MetricSpec* const metric = metric_of(row.result, i);
    const std::string text = metric != nullptr && evaluated.that == metric->expectation()
                                 ? quote(metric->plain)
                                 : regression::text_of(evaluated.that, evaluated.during);
    if (evaluated.verdict == verdict::Verdict::fail)
      failures.push_back("fails " + text);
    else if (const std::optional<double> value = evaluated_value(row.result, i);
             !value || !row.result.scenario.expectations[i].condition.holds(*value))
      inconclusive_reasons.push_back(value ? "likely fails " + text : text + " was not checked");
  }
  if ((comparison.has_gate || has_builds(comparison)) && row.relative &&
      row.relative->is == RelativeResult::Status::worse)
    failures.push_back(fmt::format("worse than the {} in {}",
                                   has_builds(comparison) ? "old build" : "reference", row.relative->in));
  name.mark = !failures.empty() ? "✗ " : !inconclusive_reasons.empty() ? "? " : "";
  name.why =
      printable(fmt::format("{}", fmt::join(failures.empty() ? inconclusive_reasons : failures, "; ")));
}

}  // namespace

std::string name_of_setting(const Setting& setting, const metrics::Losses& losses,
                            const std::vector<LossName>& units) {
  if (setting.key == kBuildKey) return setting.value + " build";
  const std::optional<double> set = number_of(setting.value);
  if (units.empty() || !set) return short_key(setting.key) + ' ' + printable(setting.value);
  constexpr double kTolerance = 0.05;
  const bool is_as_set = std::ranges::any_of(units, [&](const LossName& unit) {
    return std::abs(loss_rate(losses, unit).value_or(*set) - *set) <= kTolerance * *set;
  });
  return fmt::format(
      "{} {}{}", short_key(setting.key), format_share(*set),
      is_as_set && units.size() == 1 ? "" : " (measured: " + loss_in_words(losses, units) + ')');
}

std::vector<RowName> names_of_rows(const ComparisonResult& comparison, const LossLegend& loss) {
  const std::string key = key_of_curves(comparison);
  std::vector<RowName> names;
  for (const VariantResult& row : comparison.rows) {
    RowName& name = names.emplace_back();
    std::vector<std::string> others;
    if (comparison.by_scenario || row.settings.empty())
      others.push_back(printable(scenario_of(comparison, row)));
    for (const Setting& setting : row.settings) {
      const bool is_measured =
          is_loss_key(setting.key, row.result.scenario) && (key.empty() || setting.key == key);
      std::string text = name_of_setting(setting, losses_without_cuts(row.result),
                                         is_measured ? loss.units : std::vector<LossName>());
      (setting.key == key ? name.own : others.emplace_back()) = std::move(text);
    }
    (key.empty() ? name.own : name.group) = fmt::format("{}", fmt::join(others, ", "));
    add_mark(comparison, row, name);
  }
  return names;
}

}  // namespace hearsay::report
