#include "report/compare/choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <utility>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "checks/load.hpp"
#include "regression/scenario_keys.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/run/result_tables.hpp"
#include "scenario/key_role.hpp"

namespace hearsay::report {
namespace {

/// Costs that differ by less than this factor count as equal.
constexpr double kEqualCost = 1.01;

/// A bound that applies to each run counts as met only after this many runs, and before that as likely met.
constexpr std::uint64_t kRunsToMeet = 20;

/// A setting cannot be recommended if its nodes accept less than this share of the writes that they accept
/// with another setting.
constexpr double kSameWork = 0.9;

bool has_bound_on_runs(const Result& result) {
  return std::ranges::any_of(result.scenario.expectations, [](const scenario::Expectation& each) {
    return is_stated_bound(each) && !each.condition.is_rate();
  });
}

bool insufficient_runs(const Result& result) {
  return result.outcome.runs < kRunsToMeet && has_bound_on_runs(result);
}

double writes_per_run(const metrics::Outcome& outcome) {
  return static_cast<double>(outcome.versions.size()) / std::max(outcome.runs, 1U);
}

BoundsFit fit_of(const Result& result) {
  const verdict::ScenarioResult& evaluation = result.evaluation;
  BoundsFit fit = evaluation.reasons.empty() && evaluation.bugs.empty() ? BoundsFit::met : BoundsFit::unknown;
  for (std::size_t i = 0; i < evaluation.expectations.size(); ++i) {
    const verdict::ExpectationResult& evaluated = evaluation.expectations[i];
    if (evaluated.severity != scenario::Severity::fail || evaluated.verdict == verdict::Verdict::pass)
      continue;
    if (evaluated.verdict == verdict::Verdict::fail) return BoundsFit::missed;
    const scenario::Condition& condition = result.scenario.expectations[i].condition;
    const std::optional<double> value = evaluated_value(result, i);
    fit = std::min(fit, !value                    ? BoundsFit::unknown
                        : condition.holds(*value) ? BoundsFit::likely_met
                                                  : BoundsFit::likely_missed);
  }
  return insufficient_runs(result) ? std::min(fit, BoundsFit::likely_met) : fit;
}

std::vector<Setting> values_of_row(const VariantResult& row, bool are_settings) {
  std::vector<Setting> values = row.settings;
  std::erase_if(values,
                [&](const Setting& each) { return scenario::is_of_program(each.key) != are_settings; });
  return values;
}

/// Whether two rows are alternatives that the user can choose between. That requires the same conditions: the
/// keys that describe the environment, such as the loss, rather than the program. For rows from different
/// files, the conditions in the scenarios themselves must also match.
bool are_competing(const VariantResult& one, const VariantResult& other) {
  const scenario::Scenario& first = one.result.scenario;
  const scenario::Scenario& second = other.result.scenario;
  return values_of_row(one, false) == values_of_row(other, false) &&
         (first.file == second.file || regression::have_same_conditions(first, second));
}

class Chooser {
 public:
  explicit Chooser(const ComparisonResult& comparison) : comparison_(comparison), rows_(comparison.rows) {}

  Choice choose() && {
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      choice_.rows.push_back({fit_of(rows_[row].result)});
      costs_.push_back(cost_of(rows_[row]));
      // The old build is not a candidate for deployment.
      if (build_in(rows_[row].settings) == kOldBuild) continue;
      auto group = std::ranges::find_if(
          groups_, [&](const CompetingRows& each) { return are_competing(rows_[each.front()], rows_[row]); });
      (group == groups_.end() ? groups_.emplace_back() : *group).push_back(row);
    }
    describe_reaches();
    std::erase_if(groups_, [](const CompetingRows& group) { return group.size() < 2; });
    std::ranges::stable_sort(groups_, {},
                             [this](const CompetingRows& group) { return harshness_of(group.front()); });
    for (const CompetingRows& group : groups_) choose_among(group);
    return std::move(choice_);
  }

 private:
  using CompetingRows = std::vector<std::size_t>;

  BoundsFit fit(std::size_t row) const { return choice_.rows[row].fit; }

  std::string setting_of(std::size_t row) const {
    return printable(name_of_row(comparison_.by_scenario ? scenario_of(comparison_, rows_[row]) : "",
                                 values_of_row(rows_[row], true)));
  }

  /// Returns those of `rows` with the fit `wanted` whose cost is within `kEqualCost` of the lowest, cheapest
  /// first. Returns none if the costs have different units.
  CompetingRows cheapest_with(BoundsFit wanted, CompetingRows rows) const {
    std::erase_if(rows, [&](std::size_t row) { return !costs_[row]; });
    if (std::ranges::any_of(rows,
                            [&](std::size_t row) { return costs_[row]->unit != costs_[rows.front()]->unit; }))
      return {};
    std::erase_if(rows, [&](std::size_t row) { return fit(row) != wanted; });
    std::ranges::stable_sort(rows, {}, [this](std::size_t row) { return costs_[row]->amount; });
    if (rows.empty()) return rows;
    const double limit = kEqualCost * costs_[rows.front()]->amount;
    std::erase_if(rows, [&](std::size_t row) { return costs_[row]->amount > limit; });
    return rows;
  }

  /// Describes the equally cheap rows `equals`, such as "fanout=3, with 303 messages per version".
  std::string with_cost(const CompetingRows& equals) const {
    const RowCost& cost = costs_[equals.front()].value();
    std::vector<std::string> others;
    for (std::size_t i = 1; i < equals.size(); ++i) others.push_back(setting_of(equals[i]));
    return fmt::format(
        "{}, with {} {}{}", setting_of(equals.front()), rounded_number(cost.amount), cost.unit,
        others.empty() ? "" : fmt::format(" (the same within 1%: {})", fmt::join(others, "; ")));
  }

  std::string advice_on_runs(std::size_t row) const {
    std::uint64_t runs = insufficient_runs(rows_[row].result) ? kRunsToMeet : 0;
    for (const verdict::ExpectationResult& evaluated : rows_[row].result.evaluation.expectations)
      runs = std::max(runs, evaluated.runs_to_decide);
    return runs == 0 ? "These runs do not prove that."
                     : fmt::format("To prove that, give --repeat {} or more.", runs);
  }

  /// Returns a sentence on how many runs tested the row's per-run bounds, since no number of runs can prove
  /// such a bound. Returns "" if the row has none.
  std::string sentence_on_run_count(std::size_t row) const {
    const Result& result = rows_[row].result;
    return has_bound_on_runs(result) ? fmt::format(" Its bounds on single runs were tested in {}.",
                                                   format_count(result.outcome.runs, "run"))
                                     : "";
  }

  /// Returns the sentence for a group in which no row with a cost meets the bounds.
  std::string why_none_is_chosen(const CompetingRows& group, const std::string& location) const {
    const std::size_t best = std::ranges::max(group, {}, [this](std::size_t row) { return fit(row); });
    if (fit(best) >= BoundsFit::likely_met)
      return fmt::format("The rows{} have no cost to compare.", location);
    std::string text = fmt::format("No setting {} all bounds{}.",
                                   fit(best) == BoundsFit::missed ? "meets" : "was seen to meet", location);
    if (fit(best) != BoundsFit::unknown) return text;
    const verdict::ScenarioResult& evaluation = rows_[best].result.evaluation;
    for (const verdict::ExpectationResult& evaluated : evaluation.expectations)
      if (evaluated.verdict == verdict::Verdict::inconclusive && !evaluated.obstacle.empty())
        return fmt::format("{} {} was not checked: {}.", text, printable(evaluated.that), evaluated.obstacle);
    return evaluation.reasons.empty() ? text
                                      : fmt::format("{} {}.", text, capitalized(evaluation.reasons.front()));
  }

  /// Removes the rows that meet the bounds but accepted clearly fewer writes than another row, and adds a
  /// sentence on each.
  void remove_rows_with_fewer_writes(CompetingRows& group, const std::string& location) {
    const auto writes = [this](std::size_t row) { return writes_per_run(rows_[row].result.outcome); };
    const std::size_t busiest = std::ranges::max(group, {}, writes);
    std::erase_if(group, [&](std::size_t row) {
      if (fit(row) < BoundsFit::likely_met || writes(row) >= kSameWork * writes(busiest)) return false;
      choice_.sentences.push_back(fmt::format(
          "{} takes only {} of the writes that {} takes{}, so it does not compete.", setting_of(row),
          rounded_share(writes(row) / writes(busiest)), setting_of(busiest), location));
      return true;
    });
  }

  void choose_among(CompetingRows group) {
    const std::string conditions = printable(name_of_row("", values_of_row(rows_[group.front()], false)));
    const std::string location = conditions.empty() ? "" : " at " + conditions;
    const std::size_t rivals = group.size();
    remove_rows_with_fewer_writes(group, location);
    const CompetingRows proven = cheapest_with(BoundsFit::met, group);
    CompetingRows likely = cheapest_with(BoundsFit::likely_met, group);
    if (!proven.empty() && !likely.empty() &&
        kEqualCost * costs_[likely.front()]->amount >= costs_[proven.front()]->amount)
      likely.clear();
    const CompetingRows& best = proven.empty() ? likely : proven;
    if (best.empty() && group.size() < rivals) return;
    if (best.empty()) return choice_.sentences.push_back(why_none_is_chosen(group, location));
    std::string text = fmt::format("The cheapest setting that {}meets all bounds{} is {}.{}",
                                   proven.empty() ? "likely " : "", location, with_cost(best),
                                   sentence_on_run_count(best.front()));
    if (!proven.empty() && !likely.empty())
      text += fmt::format(" A cheaper one that likely meets them is {}.", with_cost(likely));
    if (!likely.empty()) text += ' ' + advice_on_runs(likely.front());
    for (const std::size_t row : best) choice_.rows[row].is_cheapest = true;
    choice_.sentences.push_back(std::move(text));
  }

  /// Returns the varied key, with its value, that measures how harsh a row's environment is: the loss
  /// probability, or the only varied key that is not a setting of the program. Returns nothing unless its
  /// value is numeric.
  std::optional<Setting> main_condition(std::size_t row) const {
    const std::vector<Setting> conditions = values_of_row(rows_[row], false);
    for (const Setting& each : conditions)
      if ((conditions.size() == 1 || is_loss_key(each.key, rows_[row].result.scenario)) &&
          number_of(each.value))
        return each;
    return {};
  }

  double harshness_of(std::size_t row) const {
    const std::optional<Setting> condition = main_condition(row);
    return condition ? number_of(condition->value).value() : 0;
  }

  /// Describes the values of `main_condition` at which one setting of the program meets the bounds, such as
  /// "meets the bounds up to loss=30%". `rows` must differ only in that value.
  std::string reach_of(CompetingRows rows) const {
    std::ranges::stable_sort(rows, {}, [this](std::size_t row) { return harshness_of(row); });
    const auto meets = [this](std::size_t row) { return fit(row) >= BoundsFit::likely_met; };
    std::vector<std::string> met;
    for (const std::size_t row : rows)
      if (meets(row))
        met.push_back(printable(name_of_row("", {main_condition(row).value()})) +
                      (fit(row) == BoundsFit::met ? "" : " (likely)"));
    if (met.empty()) return "was not seen to meet the bounds";
    if (!std::ranges::is_partitioned(rows, meets))
      return fmt::format("meets the bounds at {}", fmt::join(met, ", "));
    if (const std::size_t first = rows.front();
        met.size() == 1 && harshness_of(first) == 0 && rows_[first].result.outcome.messages.dropped == 0 &&
        is_loss_key(main_condition(first).value().key, rows_[first].result.scenario))
      return fit(first) == BoundsFit::met ? "meets the bounds only without loss"
                                          : "likely meets the bounds only without loss";
    return "meets the bounds up to " + met.back();
  }

  void describe_reaches() {
    std::map<std::string, CompetingRows> series;
    std::vector<std::string> names;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      const std::optional<Setting> condition = main_condition(row);
      if (!condition) continue;
      std::vector<Setting> others = rows_[row].settings;
      std::erase(others, *condition);
      const std::string name =
          printable(name_of_row(comparison_.by_scenario ? scenario_of(comparison_, rows_[row]) : "", others));
      if (!series.contains(name)) names.push_back(name);
      series[name].push_back(row);
    }
    for (const std::string& name : names)
      if (series[name].size() > 1)
        choice_.reaches.push_back(
            fmt::format("{} {}.", name.empty() ? "The scenario" : name, reach_of(series[name])));
  }

  const ComparisonResult& comparison_;
  const std::vector<VariantResult>& rows_;
  std::vector<std::optional<RowCost>> costs_;
  std::vector<CompetingRows> groups_;
  Choice choice_;
};

}  // namespace

std::string_view to_string(BoundsFit fit) {
  constexpr std::array kWords = {"missed", "likely missed", "unknown", "likely met", "met"};
  return kWords.at(static_cast<std::size_t>(fit));
}

std::optional<RowCost> cost_of(const VariantResult& row) {
  const metrics::Outcome& outcome = row.result.outcome;
  if (outcome.programs) {
    if (const std::optional<metrics::MetricStats> bytes =
            outcome.programs->stats_of(checks::kBytesUntilDelivery)) {
      const std::uint64_t writes = outcome.versions.size() + unchecked_writes(outcome);
      if (writes == 0) return {};
      return RowCost{std::round(static_cast<double>(bytes->sum) / static_cast<double>(writes)),
                     kBytesPerWrite};
    }
    if (const std::optional<metrics::MetricStats> bytes = outcome.programs->stats_of(kCostOfServers);
        bytes && bytes->count > 0)
      return RowCost{std::round(static_cast<double>(bytes->sum) / static_cast<double>(bytes->count)),
                     "bytes per run"};
  }
  if (outcome.versions.empty() || row.result.scenario.programs.server) return {};
  return RowCost{metrics::summarize(outcome).per_version,
                 outcome.programs ? "messages per write" : "messages per version"};
}

Choice choice_of(const ComparisonResult& comparison) {
  return bounded_metrics(comparison).empty() ? Choice() : Chooser(comparison).choose();
}

}  // namespace hearsay::report
