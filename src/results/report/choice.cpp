#include "results/report/choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "results/regression/scenario_keys.hpp"
#include "results/report/bounds.hpp"
#include "results/report/comparison_cells.hpp"

namespace hearsay::report {
namespace {

/// Costs that differ by less than this factor are equal.
constexpr double kEqualCost = 1.01;

BoundsFit fit_of(const Result& result) {
  const verdict::Judgement& judgement = result.judgement;
  BoundsFit fit = judgement.reasons.empty() && judgement.bugs.empty() ? BoundsFit::met : BoundsFit::unknown;
  for (std::size_t i = 0; i < judgement.expectations.size(); ++i) {
    const verdict::Judged& judged = judgement.expectations[i];
    if (judged.severity != scenario::Severity::fail || judged.verdict == verdict::Verdict::pass) continue;
    if (judged.verdict == verdict::Verdict::fail) return BoundsFit::missed;
    const scenario::Condition& condition = result.scenario.expectations[i].condition;
    const std::optional<double> value = judged_value(result, i);
    fit = std::min(fit, !value                    ? BoundsFit::unknown
                        : condition.holds(*value) ? BoundsFit::likely_met
                                                  : BoundsFit::likely_missed);
  }
  return fit;
}

std::vector<Setting> values_of_row(const Row& row, bool are_settings) {
  std::vector<Setting> values = row.settings;
  std::erase_if(values, [&](const Setting& each) { return is_setting_key(each.key) != are_settings; });
  return values;
}

/// Files compete with each other only if they have the same nodes, faults and expectations.
bool have_same_conditions(const Row& one, const Row& other) {
  const scenario::Scenario& first = one.result.scenario;
  const scenario::Scenario& second = other.result.scenario;
  return values_of_row(one, false) == values_of_row(other, false) &&
         (first.file == second.file || (first.cluster.nodes == second.cluster.nodes &&
                                        regression::rules_of(first) == regression::rules_of(second)));
}

class Chooser {
 public:
  explicit Chooser(const Comparison& comparison) : comparison_(comparison), rows_(comparison.rows) {}

  Choice choose() && {
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      choice_.rows.push_back({fit_of(rows_[row].result)});
      costs_.push_back(cost_of(rows_[row]));
      auto group = std::ranges::find_if(
          groups_, [&](const Rivals& each) { return have_same_conditions(rows_[each.front()], rows_[row]); });
      (group == groups_.end() ? groups_.emplace_back() : *group).push_back(row);
    }
    describe_reaches();
    std::erase_if(groups_, [](const Rivals& group) { return group.size() < 2; });
    for (const Rivals& group : groups_) choose_among(group);
    if (!groups_.empty() && choice_.headline.empty()) choice_.headline = "No setting meets all bounds";
    return std::move(choice_);
  }

 private:
  using Rivals = std::vector<std::size_t>;

  BoundsFit fit(std::size_t row) const { return choice_.rows[row].fit; }

  std::string setting_of(std::size_t row) const {
    return printable(name_of_row(comparison_.by_scenario ? scenario_of(comparison_, rows_[row]) : "",
                                 values_of_row(rows_[row], true)));
  }

  std::string conditions_of(std::size_t row) const {
    return printable(name_of_row("", values_of_row(rows_[row], false)));
  }

  /// Returns the rows with this fit that cost least, the cheapest first.
  Rivals cheapest_with(BoundsFit wanted, Rivals rows) const {
    std::erase_if(rows, [&](std::size_t row) { return fit(row) != wanted || !costs_[row]; });
    std::ranges::stable_sort(rows, {}, [this](std::size_t row) { return costs_[row]->amount; });
    if (rows.empty()) return rows;
    const double limit = kEqualCost * costs_[rows.front()]->amount;
    std::erase_if(rows, [&](std::size_t row) { return costs_[row]->amount > limit; });
    return rows;
  }

  /// Returns "fanout=3, with 303 messages per version".
  std::string with_cost(const Rivals& equals) const {
    const RowCost& cost = costs_[equals.front()].value();
    std::vector<std::string> others;
    for (std::size_t i = 1; i < equals.size(); ++i) others.push_back(setting_of(equals[i]));
    return fmt::format(
        "{}, with {} {}{}", setting_of(equals.front()), rounded_number(cost.amount), cost.unit,
        others.empty() ? "" : fmt::format(" (the same within 1%: {})", fmt::join(others, "; ")));
  }

  std::string advice_on_runs(std::size_t row) const {
    std::uint64_t runs = 0;
    for (const verdict::Judged& judged : rows_[row].result.judgement.expectations)
      runs = std::max(runs, judged.runs_to_decide);
    return runs == 0 ? "These runs do not prove that."
                     : fmt::format("To prove that, give --repeat {} or more.", runs);
  }

  void choose_among(const Rivals& group) {
    const std::string conditions = conditions_of(group.front());
    const std::string place = conditions.empty() ? "" : " at " + conditions;
    const Rivals proven = cheapest_with(BoundsFit::met, group);
    Rivals likely = cheapest_with(BoundsFit::likely_met, group);
    if (!proven.empty() && !likely.empty() &&
        kEqualCost * costs_[likely.front()]->amount >= costs_[proven.front()]->amount)
      likely.clear();
    if (!proven.empty())
      choice_.sentences.push_back(
          fmt::format("The cheapest setting that meets all bounds{} is {}.", place, with_cost(proven)));
    if (!likely.empty())
      choice_.sentences.push_back(fmt::format("{}{} is {}. {}",
                                              proven.empty()
                                                  ? "The cheapest setting that likely meets all bounds"
                                                  : "A cheaper one that likely meets them",
                                              place, with_cost(likely), advice_on_runs(likely.front())));
    const Rivals& best = proven.empty() ? likely : proven;
    if (best.empty()) {
      const bool is_sure =
          std::ranges::all_of(group, [&](std::size_t row) { return fit(row) == BoundsFit::missed; });
      const bool lacks_cost =
          std::ranges::any_of(group, [&](std::size_t row) { return fit(row) >= BoundsFit::likely_met; });
      if (lacks_cost)
        choice_.headline = "The rows have no cost to compare";
      else
        choice_.sentences.push_back(
            fmt::format("No setting {} all bounds{}.", is_sure ? "meets" : "was seen to meet", place));
      return;
    }
    for (const std::size_t row : best) choice_.rows[row].is_cheapest = true;
    choice_.headline = fmt::format("Cheapest that {}meets the bounds{}: {}", proven.empty() ? "likely " : "",
                                   place, setting_of(best.front()));
  }

  /// `rows` have one setting, and differ in one number.
  std::string reach_of(Rivals rows) const {
    std::ranges::stable_sort(rows, {}, [this](std::size_t row) {
      return number_of(values_of_row(rows_[row], false).front().value);
    });
    const auto meets = [this](std::size_t row) { return fit(row) >= BoundsFit::likely_met; };
    const auto name = [this](std::size_t row) {
      return conditions_of(row) + (fit(row) == BoundsFit::met ? "" : " (likely)");
    };
    std::vector<std::string> met;
    for (const std::size_t row : rows)
      if (meets(row)) met.push_back(name(row));
    if (met.empty()) return "meets the bounds in no row";
    if (!std::ranges::is_partitioned(rows, meets))
      return fmt::format("meets the bounds at {}", fmt::join(met, ", "));
    return "meets the bounds up to " + met.back();
  }

  void describe_reaches() {
    const auto has_one_number = [](const Row& row) {
      const std::vector<Setting> conditions = values_of_row(row, false);
      return conditions.size() == 1 && number_of(conditions.front().value);
    };
    if (!std::ranges::all_of(rows_, has_one_number)) return;
    std::map<std::string, Rivals> by_setting;
    std::vector<std::string> settings;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      Rivals& rows = by_setting[setting_of(row)];
      if (rows.empty()) settings.push_back(setting_of(row));
      rows.push_back(row);
    }
    for (const std::string& setting : settings)
      if (by_setting[setting].size() > 1)
        choice_.reaches.push_back(
            fmt::format("{} {}.", setting.empty() ? "The scenario" : setting, reach_of(by_setting[setting])));
  }

  const Comparison& comparison_;
  const std::vector<Row>& rows_;
  std::vector<std::optional<RowCost>> costs_;
  std::vector<Rivals> groups_;
  Choice choice_;
};

}  // namespace

std::string_view to_string(BoundsFit fit) {
  constexpr std::array kWords = {"missed", "likely missed", "unknown", "likely met", "met"};
  return kWords.at(static_cast<std::size_t>(fit));
}

bool is_setting_key(const std::string& key) {
  return key.starts_with("gossip.") || key.starts_with("nodes.") || key == "publish.fanout" ||
         key == "publish.retry";
}

std::optional<RowCost> cost_of(const Row& row) {
  const measure::Outcome& outcome = row.result.outcome;
  if (outcome.programs)
    if (const std::optional<measure::Tally> bytes = outcome.programs->tally_of(kCostOfServers);
        bytes && bytes->count > 0)
      return RowCost{static_cast<double>(bytes->sum) / static_cast<double>(bytes->count), "bytes per run"};
  if (outcome.versions.empty() || row.result.scenario.programs.server) return {};
  return RowCost{measure::summarize(outcome).per_version,
                 outcome.programs ? "messages per write" : "messages per version"};
}

Choice choice_of(const Comparison& comparison) {
  return bounded_metrics(comparison).empty() ? Choice() : Chooser(comparison).choose();
}

}  // namespace hearsay::report
