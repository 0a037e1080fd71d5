#include "verdict/per_run_bounds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <set>
#include <span>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/invariants.hpp"
#include "checks/kinds.hpp"
#include "verdict/during.hpp"
#include "verdict/run_values.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Outcome;
using metrics::RunValue;
using scenario::Expectation;
using scenario::Scenario;

constexpr double kUnobservedValue = std::numeric_limits<double>::quiet_NaN();

/// Converts an observed value to its unit in the JSON report, where times are in milliseconds. Returns
/// nothing for an infinite time.
std::optional<double> shown(const Condition& condition, double observed) {
  if (!condition.is_time()) return observed;
  return std::isinf(observed) ? std::nullopt : std::optional(observed / kMillisecond);
}

std::string_view why_infinite(const Condition& condition, const Outcome& outcome) {
  if (condition.metric == MetricId::recovery)
    return "nodes still lacked versions when the run ended (to wait longer, raise publish.deadline)";
  if (condition.metric == MetricId::staleness) return "nodes served old values to the end";
  return outcome.programs ? "a write did not reach all nodes" : "a version was lost";
}

std::string in_words(const Condition& condition, double observed, const Outcome& outcome) {
  if (std::isinf(observed) && condition.spec != nullptr) return "infinite";
  if (std::isinf(observed)) return fmt::format("infinite, since {}", why_infinite(condition, outcome));
  if (condition.is_time())
    return rounded_beside(static_cast<Duration>(condition.bound), static_cast<Duration>(observed));
  if (condition.is_share()) return rounded_share(observed);
  return fmt::format("{:.15g}", observed);
}

/// Whether a value that violates `condition` in an interrupted run might have come to satisfy it, had the run
/// continued.
bool may_hold_if_continued(const Condition& condition, double observed) {
  const Monotonicity monotonicity = monotonicity_of(condition);
  if (monotonicity == Monotonicity::free) return true;
  const bool too_low = observed < condition.bound || condition.comparison == CompareOp::above;
  return too_low == (monotonicity == Monotonicity::rising);
}

std::string why_no_metric(const checks::MetricSpec& metric, const Outcome& outcome) {
  if (!outcome.programs) return "only programs in [nodes] have this metric";
  const std::optional<metrics::MetricStats> stats = outcome.programs->stats_of(metric.name);
  if (const auto why = outcome.programs->unevaluated.find(metric.name);
      why != outcome.programs->unevaluated.end())
    return why->second;
  if (stats)
    return fmt::format("{}{}", outcome.runs > 1 ? "in some runs, " : "",
                       stats->censored > 0 ? metric.censored : metric.none);
  if (metric.zero == checks::MetricSpec::Zero::advisory && !metric.none.empty() &&
      !outcome.programs->cut_short && !outcome.interrupted)
    return std::string(metric.none);
  const bool has_none = metric.timeline == checks::MetricSpec::TimelineKind::version &&
                        !outcome.interrupted && (outcome.versions.empty() || outcome.runs > 1);
  return outcome.programs->cut_short || has_none ? why_no_version(outcome)
                                                 : "the run does not show this metric";
}

std::string why_unobserved(const Condition& condition, const Outcome& outcome) {
  if (condition.spec != nullptr && (outcome.programs || condition.metric == MetricId::of_check))
    return why_no_metric(*condition.spec, outcome);
  if (condition.metric == MetricId::messages) return "no node learned anything";
  if (condition.metric == MetricId::converged || condition.metric == MetricId::staleness)
    return "no node wrote anything";
  if (condition.metric != MetricId::recovery)
    return outcome.programs ? "no write was committed or lost yet" : "no version was committed or lost yet";
  if (outcome.runs == 1) return "the run ended before the faults had healed";
  return fmt::format("{} of {} runs ended before the faults had healed", outcome.recovery->unhealed,
                     outcome.runs);
}

/// Returns the verdict on one run, whose true value lies between `value.min` and `value.max`. The verdict is
/// inconclusive unless it is the same throughout that range.
Verdict evaluate(const Condition& condition, const RunValue& value) {
  if (std::isnan(value.min) || std::isnan(value.max)) return Verdict::inconclusive;
  const bool min = condition.holds(value.min);
  const bool max = condition.holds(value.max);
  const bool between = value.min < condition.bound && condition.bound < value.max;
  if (min != max || (between && condition.comparison == CompareOp::equal)) return Verdict::inconclusive;
  return min ? Verdict::pass : Verdict::fail;
}

/// The run with the worst value for one expectation.
struct Worst {
  Verdict verdict = Verdict::pass;
  std::size_t run = 0;
  RunValue value = {kUnobservedValue, kUnobservedValue};
};

bool is_worse(const Condition& condition, double value, double than) {
  switch (condition.comparison) {
    case CompareOp::at_least:
    case CompareOp::above:
      return value < than;
    case CompareOp::at_most:
    case CompareOp::below:
      return value > than;
    case CompareOp::equal:
      break;
  }
  return std::abs(value - condition.bound) > std::abs(than - condition.bound);
}

Worst worst_of(const Condition& condition, std::span<const RunValue> runs) {
  Worst worst;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    const Verdict verdict = evaluate(condition, runs[run]);
    const bool as_bad = verdict == worst.verdict;
    const bool is_less = as_bad && !is_worse(condition, runs[run].seen, worst.value.seen);
    if (run == 0 || (verdict <= worst.verdict && !is_less)) worst = {verdict, run, runs[run]};
  }
  return worst;
}

bool is_optional(const Scenario& scenario, std::size_t expectation) {
  return scenario.expectations[expectation].source == Expectation::Source::optional;
}

/// Whether `outcome` has the values of its individual runs. An outcome that was read from a store in the
/// oldest format has only the metrics of all runs together.
bool has_per_run_values(const Outcome& outcome) { return outcome.runs == 1 || !outcome.run_values.empty(); }

/// Returns the value of one expectation's metric in each run.
std::vector<RunValue> by_run(const Scenario& scenario, std::size_t expectation, const Outcome& outcome) {
  const std::vector<RunValue> values =
      outcome.run_values.empty() ? run_values_of(scenario, outcome) : outcome.run_values;
  std::vector<RunValue> runs;
  for (std::size_t i = expectation; i < values.size(); i += scenario.expectations.size())
    runs.push_back(values[i]);
  return runs;
}

/// Whether the worst value is a censored time: its measurement ended early, so the true time is longer.
bool is_censored(const Condition& condition, const Worst& worst, const Outcome& outcome) {
  if (condition.spec == nullptr || !outcome.programs || worst.run >= outcome.programs->stats.size())
    return false;
  const metrics::StatsByMetric& stats_by_metric = outcome.programs->stats[worst.run];
  const auto stats = stats_by_metric.find(condition.spec->name);
  return stats != stats_by_metric.end() && stats->second.censored > 0 &&
         static_cast<double>(stats->second.max_censored) == worst.value.seen;
}

std::string seen(const Condition& condition, const Worst& worst, const Outcome& outcome) {
  const auto [min, greatest, value] = worst.value;
  if (condition.metric == MetricId::signature)
    return value == 0 ? "the bug does not occur" : "the bug occurs";
  const bool is_range = worst.verdict == Verdict::inconclusive && min < greatest;
  if (!is_range)
    return (is_censored(condition, worst, outcome) ? "it is more than " : "it is ") +
           in_words(condition, value, outcome);
  return fmt::format("it is between {} and {}", in_words(condition, min, outcome),
                     in_words(condition, greatest, outcome));
}

/// A bound on `lost` applies to each run, and possibly to one phase only, so it can hold although the total
/// of lost versions exceeds it. Returns a clause that explains this, or "" if the total also meets the bound.
std::string other_lost_versions(const Condition& condition, const Outcome& outcome,
                                const std::string& during) {
  const std::uint64_t lost = metrics::summarize(outcome).lost;
  if (condition.holds(static_cast<double>(lost))) return "";
  const std::string total =
      fmt::format("; {} {} lost in all, but ", format_count(lost, outcome.programs ? "write" : "version"),
                  lost == 1 ? "was" : "were");
  if (!during.empty())
    return total + fmt::format("only those that a run published during {} count", quote(during));
  return total + "the bound is for each run alone";
}

/// Returns the value of the expectation's metric in one run, or in the phase that `during` names. Returns
/// nothing if the metric was not observed. That includes an upper bound on messages when no node learned any
/// version, so that a cluster cannot pass by doing nothing.
std::optional<double> observed(const Scenario& scenario, const Expectation& expectation,
                               const Outcome& outcome) {
  const Condition& condition = expectation.condition;
  if (condition.metric == MetricId::messages && condition.is_upper_bound() && scenario.publish.versions > 0 &&
      !anything_learned(outcome))
    return {};
  if (expectation.during.empty()) return observed_value(condition, outcome, metrics::summarize(outcome));
  const PhaseOutcome part = part_during(expectation.during, scenario, outcome);
  if (part.outcome.versions.empty() && !counts_messages(condition)) return {};
  return observed_value(condition, part.outcome, part.summary);
}

/// Returns the start of a sentence about nodes that are missing a value, such as "node 3 lacks".
std::string describe_missing_nodes(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kMax = 5;
  if (nodes.size() == 1) return fmt::format("node {} lacks", nodes[0]);
  const std::span<const NodeId> named = std::span(nodes).first(std::min(nodes.size(), kMax));
  const std::size_t more = nodes.size() - named.size();
  return fmt::format("nodes {}{} lack", fmt::join(named, ", "),
                     more == 0 ? "" : fmt::format(" and {} more", more));
}

/// Describes the keys whose values differ between nodes at the end of a run. `keys` is their number, and only
/// the first few are named.
std::string apart(const Outcome& outcome, std::size_t run, double keys) {
  constexpr int kMaxKeys = 3;
  if (keys == 0) return "all live nodes serve the same values";
  std::string text = fmt::format("live nodes differ in {} key{}", keys, keys == 1 ? "" : "s");
  if (outcome.programs) return text;  // The check's finding has the details.
  int shown = 0;
  for (const metrics::DivergentKey& apart : outcome.served->apart)
    if (apart.run == run && ++shown <= kMaxKeys)
      text += fmt::format("; {} the newest value of {} (version {}),{} since {}",
                          describe_missing_nodes(apart.behind), quote(apart.key), apart.newest,
                          apart.behind.size() > 1 ? " the first" : "", format_duration(apart.since));
  return text;
}

/// A description of the findings that made one run violate a condition.
struct RunExplanation {
  std::string text;
  std::size_t findings = 0;  ///< The number of findings that `text` covers.
  bool names_write = false;
};

/// Describes the first finding in `run` that `condition` counts. For metrics that waiting cannot improve,
/// such as crashes and forbidden log lines, also describes up to three findings with other signatures.
RunExplanation explanation_of(const Condition& condition, const Outcome& outcome, std::size_t run) {
  if (condition.metric == MetricId::signature && outcome.programs)
    if (const metrics::Finding* const own =
            checks::finding_with(condition.field, outcome.programs->findings, run))
      return {own->text, 1};
  // Only the metrics of checks have findings. An outcome that was read from a store in an old format has none
  // at all.
  if (condition.spec == nullptr || !outcome.programs) return {};
  const std::size_t max = condition.spec->may_recover ? 1 : 4;
  std::set<std::string> signatures;
  RunExplanation explanation;
  for (const metrics::Finding& finding : outcome.programs->findings) {
    if (finding.run != run || finding.metric != condition.spec->name) continue;
    if (!explanation.text.empty() && finding.part_of && finding.part_of->first == finding.metric) {
      ++explanation.findings;  // The finding accompanies an earlier one, so it gets no text.
    } else if (signatures.size() < max && signatures.insert(checks::signature_of(finding)).second) {
      explanation.text += (explanation.text.empty() ? "" : ". Besides, ") + finding.text;
      explanation.names_write |= finding.version > 0 && finding.mark != checks::kMarkOfSums;
      ++explanation.findings;
    }
  }
  return explanation.text.empty() ? RunExplanation{outcome.programs->worst_case_of(condition.spec->name, run)}
                                  : explanation;
}

/// Joins the description of a violating value (`seen`) with the findings that explain it. For a count, the
/// result says what was counted. The count is omitted if the text lists all counted findings anyway.
std::string with_explanation(const Condition& condition, double value, const std::string& seen,
                             const RunExplanation& explanation) {
  if (explanation.text.empty()) return seen;
  const checks::MetricSpec* const metric = condition.spec;
  if (metric == nullptr || metric->unit != checks::MetricSpec::Unit::count ||
      condition.metric == MetricId::converged)
    return seen + ": " + explanation.text;
  if (metric->breach.empty() && !metric->counts_findings())
    return fmt::format("{} is {:.15g}: {}", metric->name, value, explanation.text);
  const auto count = static_cast<std::uint64_t>(value);
  const bool lists_all = count <= explanation.findings;
  // `MetricSpec::breach` is the usual wording for the count, such as "nodes lack" before "3 writes". In a
  // counter workload, the metrics of lost writes may count nodes or duplicated additions instead. So for
  // these metrics, the wording is used only if a finding names a write.
  const bool has_words = !metric->breach.empty() && (explanation.names_write || !metric->is_loss);
  if (!has_words && lists_all && condition.bound == 0) return explanation.text;
  return (has_words ? fmt::format("{} {}", metric->breach, format_count(count, metric->item))
                    : "Hearsay found " + format_count(count, "violation")) +
         (lists_all ? ". " + capitalized(explanation.text) : ". For example, " + explanation.text);
}

/// Explains why a count of 0 is no evidence that the check held: the check does not apply, or its violations
/// were tolerated. Returns nothing if the 0 is real evidence.
std::optional<std::string> why_zero_is_no_evidence(const checks::MetricSpec& metric,
                                                   const metrics::ProgramResult& run_result) {
  if (const auto why = run_result.inapplicable.find(metric.name); why != run_result.inapplicable.end())
    return "does not apply: " + why->second;
  if (!checks::has_waivers(metric.name, run_result)) return std::nullopt;
  return "an invariant is violated, but that is tolerated under these faults";
}

}  // namespace

std::vector<RunValue> run_values_of(const Scenario& scenario, const Outcome& run) {
  std::vector<RunValue> values(scenario.expectations.size(), {kUnobservedValue, kUnobservedValue});
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    if (scenario.expectations[i].condition.is_rate()) continue;
    const auto value = [&](const Outcome& outcome) {
      return observed(scenario, scenario.expectations[i], outcome).value_or(kUnobservedValue);
    };
    const double seen = value(run);
    values[i] = {seen, seen};
    if (!is_outcome_uncertain(run)) continue;
    const auto [min, greatest] = std::minmax({value(at_best(run)), value(at_worst(run))});
    values[i] = {min, greatest, seen};
  }
  return values;
}

std::optional<std::vector<std::uint64_t>> runs_that_hold(const Scenario& scenario, std::size_t expectation,
                                                         const Outcome& outcome, Verdict min) {
  const Condition& condition = scenario.expectations.at(expectation).condition;
  if (condition.is_rate() || !has_per_run_values(outcome)) return {};
  std::vector<std::uint64_t> held;
  for (const RunValue& value : by_run(scenario, expectation, outcome))
    held.push_back(evaluate(condition, value) >= min ||
                           (is_optional(scenario, expectation) && std::isnan(value.seen))
                       ? 1
                       : 0);
  return held;
}

std::optional<std::size_t> worst_run(const Scenario& scenario, std::size_t expectation,
                                     const Outcome& outcome) {
  const Condition& condition = scenario.expectations.at(expectation).condition;
  if (condition.is_rate() || !has_per_run_values(outcome)) return {};
  return worst_of(condition, by_run(scenario, expectation, outcome)).run;
}

std::string why_no_version(const Outcome& outcome) {
  if (outcome.programs && outcome.programs->cut_short) return checks::why_cut_short(*outcome.programs);
  if (outcome.programs && !outcome.programs->description_error.empty())
    return "the description may hide a lost write";
  if (outcome.programs && outcome.versions.empty() &&
      std::ranges::any_of(outcome.programs->findings, [](const metrics::Finding& each) {
        return each.kind.name == checks::kFewMessages.name && each.version == 0;
      }))
    return "the program made no message under these faults";
  if (outcome.programs && checks::gaps_of(checks::kCommits, *outcome.programs).has_any())
    return "no write counts, since some node need not have it";
  if (!outcome.programs) return "no version was published";
  if (outcome.programs->unanswered == 0) return "no write was made";
  return outcome.versions.empty() ? "no node acknowledged a write"
                                  : "in some runs, no node acknowledged a write";
}

std::string describe_empty_phase(const std::string& phase) {
  return fmt::format("no version was published during {}", quote(phase));
}

void evaluate_per_run_bound(const Scenario& scenario, std::size_t expectation, const Outcome& outcome,
                            ExpectationResult& evaluated) {
  const Condition& condition = scenario.expectations[expectation].condition;
  const std::vector<RunValue> runs = by_run(scenario, expectation, outcome);
  const Worst worst = worst_of(condition, runs);
  const double value = worst.value.seen;
  if (std::isnan(value)) {
    evaluated.obstacle =
        evaluated.during.empty()
            ? why_unobserved(condition, outcome)
            : describe_empty_phase(evaluated.during) +
                  (runs.size() > 1 ? fmt::format(" in seed {}", outcome.seed + worst.run) : "");
    evaluated.why =
        (condition.spec != nullptr && outcome.programs ? "not checked: " : "") + evaluated.obstacle;
    evaluated.is_unobserved =
        std::ranges::all_of(runs, [](const RunValue& each) { return std::isnan(each.seen); });
    if (is_optional(scenario, expectation)) evaluated.verdict = Verdict::pass;
    evaluated.is_waived = evaluated.verdict == Verdict::pass;
    return;
  }
  evaluated.verdict = worst.verdict;
  if (condition.spec != nullptr && outcome.programs && value == 0 && worst.verdict == Verdict::pass)
    if (std::optional<std::string> why = why_zero_is_no_evidence(*condition.spec, *outcome.programs)) {
      evaluated.why = std::move(*why);
      evaluated.is_waived = true;
      return;
    }
  evaluated.observed = shown(condition, value);
  evaluated.is_infinite = !evaluated.observed;
  evaluated.why = condition.metric == MetricId::converged ? apart(outcome, worst.run, value)
                                                          : seen(condition, worst, outcome);
  if (worst.verdict == Verdict::fail)
    evaluated.why =
        with_explanation(condition, value, evaluated.why, explanation_of(condition, outcome, worst.run));
  std::vector<std::string> which;
  if (outcome.runs > 1 && has_per_run_values(outcome))
    which.push_back(fmt::format("seed {}", outcome.seed + worst.run));
  const auto failed = std::ranges::count(runs, Verdict::fail,
                                         [&](const RunValue& each) { return evaluate(condition, each); });
  if (runs.size() > 1)
    which.push_back(failed > 0 ? fmt::format("the worst; {} of {} runs failed", failed, runs.size())
                               : fmt::format("the worst of {} runs", runs.size()));
  if (!which.empty()) evaluated.why += fmt::format(" ({})", fmt::join(which, ", "));
  if (worst.verdict == Verdict::inconclusive) evaluated.why += "; " + why_unsure(scenario, outcome);
  if (condition.metric == MetricId::lost && evaluated.verdict == Verdict::pass)
    evaluated.why += other_lost_versions(condition, outcome, evaluated.during);
  if (worst.verdict != Verdict::fail || !outcome.interrupted || !may_hold_if_continued(condition, value))
    return;
  // Only the last run was interrupted, so a failure in an earlier run stands.
  if (worst_of(condition, std::span(runs).first(runs.size() - 1)).verdict == Verdict::fail) return;
  evaluated.verdict = Verdict::inconclusive;
  evaluated.why += " so far";
}

}  // namespace hearsay::verdict
