#include "verdict/demand.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::verdict {
namespace {

/// Returns the time limit of `goal` as a phrase, such as " within 2s", or "" if there is no limit.
std::string in_time(const RateGoal& goal) {
  if (goal.within == kNever - 1) return "";
  return goal.less_than ? " in less than " + format_duration(goal.within + 1)
                        : " within " + format_duration(goal.within);
}

Verdict evaluate(const CommitRate& rate, const RateGoal& goal, double wrong_fail) {
  const bool at_least = goal.at_least;
  if (goal.is_measured && rate.versions() > 0)
    return goal.looks_high(rate) == at_least ? Verdict::pass : Verdict::fail;
  const double bound = goal.bound;
  const double if_above = at_least ? kWrongPass : wrong_fail;
  const double if_below = at_least ? wrong_fail : kWrongPass;
  if (goal.is_shown_high(rate, if_above)) return at_least ? Verdict::pass : Verdict::fail;
  if (rate.shows_below(bound, if_below)) return at_least ? Verdict::fail : Verdict::pass;
  return Verdict::inconclusive;
}

std::string how_to_decide(const RateEvidence& demand, double wrong_fail, const metrics::Outcome& outcome) {
  const std::uint64_t runs = runs_to_decide(demand, wrong_fail, outcome.runs);
  if (runs == 0) return fmt::format("too close to {} to tell", format_share(demand.goal.bound));
  const std::uint64_t more = runs - outcome.runs;
  std::string text = fmt::format("needs about {} more run{}", more, more == 1 ? "" : "s");
  if (outcome.lag)
    text += fmt::format(
        " ({} s)", (static_cast<std::uint64_t>(outcome.duration + outcome.waited()) * more / outcome.runs +
                    kSecond - 1) /
                       kSecond);
  return text + fmt::format(": --repeat {}", runs);
}

}  // namespace

bool RateGoal::is_shown_high(const CommitRate& rate, double error) const {
  return rate.shows_at_least(bound, error) && (!excludes_bound || looks_high(rate));
}

bool RateGoal::looks_high(const CommitRate& rate) const {
  constexpr double kRounding = 1e-12;  // Tolerance, so that 999 of 1000 compares equal to 99.9%.
  const double excess = rate.value().value_or(bound) - bound;
  return excess > (excludes_bound ? kRounding : -kRounding);
}

RateGoal goal_of(const Condition& condition) {
  if (condition.quantile == 0)
    return {.within = condition.within.value_or(kNever - 1),
            .at_least = condition.is_lower_bound(),
            .bound = condition.bound,
            .excludes_bound =
                condition.comparison == CompareOp::above || condition.comparison == CompareOp::at_most};
  // "pNN <= T" means that at least NN% of the versions commit within T, and "pNN > T" is its negation. "pNN <
  // T" means that at least NN% commit in less than T, and "pNN >= T" is its negation.
  const bool less_than =
      condition.comparison == CompareOp::below || condition.comparison == CompareOp::at_least;
  const auto span = static_cast<Duration>(condition.bound);
  return {less_than ? span - 1 : span, condition.is_upper_bound(), condition.quantile, less_than};
}

RateEvidence demand(const Condition& condition, const metrics::Outcome& outcome) {
  const RateGoal goal = goal_of(condition);
  const CommitRate rate(outcome, goal.within);
  if (!is_outcome_uncertain(outcome)) return {rate, rate, rate, goal};
  return {rate, CommitRate(at_worst(outcome), goal.within), CommitRate(at_best(outcome), goal.within), goal};
}

Verdict evaluate(const RateEvidence& demand, double wrong_fail) {
  const Verdict at_worst = evaluate(demand.at_worst, demand.goal, wrong_fail);
  const Verdict at_best = evaluate(demand.at_best, demand.goal, wrong_fail);
  return at_worst == at_best ? at_worst : Verdict::inconclusive;
}

std::uint64_t runs_to_decide(const RateEvidence& demand, double wrong_fail, std::uint32_t runs) {
  constexpr std::uint64_t kMax = 1'000'000;
  const auto decided = [&](std::uint64_t factor) {
    return evaluate(demand.rate.times(factor), demand.goal, wrong_fail) != Verdict::inconclusive;
  };
  std::uint64_t enough = 1;
  while (enough * runs <= kMax && !decided(enough)) enough *= 2;
  if (enough * runs > kMax) return 0;
  std::uint64_t few = enough / 2;
  while (enough - few > 1) {
    const std::uint64_t middle = few + (enough - few) / 2;
    (decided(middle) ? enough : few) = middle;
  }
  return enough * runs;
}

Interval interval_of_pass(const CommitRate& rate, bool is_lower_bound) {
  const Interval both = rate.interval(1 - 2 * kWrongPass);
  return is_lower_bound ? Interval{both.low, 1} : Interval{0, both.high};
}

std::string explain(const RateEvidence& demand, double wrong_fail, const scenario::Scenario& scenario,
                    const metrics::Outcome& outcome, Verdict verdict) {
  const CommitRate& rate = demand.rate;
  const std::string_view noun = outcome.programs ? "write" : "version";
  if (rate.versions() == 0) return fmt::format("no {} was committed or lost yet", noun);
  std::string seen = fmt::format("{} of {} {}s committed{}: {}", rate.committed(), rate.versions(), noun,
                                 in_time(demand.goal), rounded_share(*rate.value()));
  const auto lost = std::ranges::count_if(outcome.versions, [](const metrics::VersionRecord& version) {
    return version.end == metrics::VersionEnd::lost && version.never_entered();
  });
  if (demand.goal.is_measured) seen += ", as measured";
  if (demand.goal.within != kNever - 1 && demand.goal.within > scenario.publish.deadline &&
      rate.committed() < rate.versions() && !outcome.programs)
    seen +=
        fmt::format("; publish.deadline ends the wait after {}", format_duration(scenario.publish.deadline));
  if (lost > 0) seen += fmt::format("; {} reached no node", lost);
  if (verdict != Verdict::inconclusive) return seen;
  const bool is_uncertain =
      evaluate(demand.at_worst, demand.goal, wrong_fail) != evaluate(demand.at_best, demand.goal, wrong_fail);
  if (is_uncertain) return seen + "; " + why_unsure(scenario, outcome);
  return fmt::format("{}; {}. To judge the measured value, add --set run.bounds=measured", seen,
                     how_to_decide(demand, wrong_fail, outcome));
}

metrics::Outcome with_all_committed(metrics::Outcome outcome) {
  for (metrics::VersionRecord& version : outcome.versions) {
    version.end = metrics::VersionEnd::committed;
    version.committed = version.published;
  }
  return outcome;
}

}  // namespace hearsay::verdict
