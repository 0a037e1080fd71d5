#include "regression/samples.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <set>

#include "base/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "checks/traffic_parts.hpp"
#include "metrics/loss.hpp"
#include "regression/amounts.hpp"
#include "verdict/demand.hpp"
#include "verdict/during.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::regression {
namespace {

using verdict::Verdict;
using PerRun = Samples::PerRun;

/// Returns the time limits within which expectations demand commits, as in `commit_latency.p99 <= 2s`.
std::vector<Duration> evaluated_bounds(const scenario::Scenario& scenario) {
  std::vector<Duration> bounds;
  for (const scenario::Expectation& expectation : scenario.expectations) {
    const verdict::Condition& condition = expectation.condition;
    if (condition.quantile == 0 && !condition.within) continue;
    if (const verdict::RateGoal goal = verdict::goal_of(condition); goal.at_least)
      bounds.push_back(goal.within);
  }
  return bounds;
}

PerRun count_by_run(const metrics::Outcome& outcome,
                    const std::function<std::uint64_t(const metrics::VersionRecord&)>& count) {
  PerRun row(outcome.runs);
  for (const metrics::VersionRecord& version : outcome.versions) row.at(version.run) += count(version);
  return row;
}

/// Sums `good` over the versions of each run; `max` is its value for a perfect version. An outcome has no
/// record of a version that no node acknowledged. Such a version is not evaluated, so it counts as perfect.
PerRun count_good(const scenario::Scenario& scenario, const metrics::Outcome& outcome, std::uint64_t max,
                  const std::function<std::uint64_t(const metrics::VersionRecord&)>& good) {
  PerRun row = count_by_run(outcome, good);
  const PerRun records = count_by_run(outcome, [](const auto&) { return 1; });
  for (std::size_t run = 0; run < row.size(); ++run)
    row[run] += max * (scenario.publish.versions - std::min(scenario.publish.versions, records[run]));
  return row;
}

PerRun committed_by(const scenario::Scenario& scenario, const metrics::Outcome& outcome, Duration time) {
  return count_good(scenario, outcome, 1,
                    [=](const auto& version) { return version.latency() <= time ? 1U : 0U; });
}

/// Returns the messages sent in each run. For built-in nodes only the total over all runs is exact, since a
/// message may carry several versions or none. That total is divided among the runs in proportion to the
/// versions that they sent.
PerRun sent_by_run(const metrics::Outcome& outcome) {
  if (outcome.programs && outcome.programs->stats_of(metrics::kSentMessages)) {
    PerRun exact;
    for (const metrics::StatsByMetric& run : outcome.programs->stats)
      exact.push_back(static_cast<std::uint64_t>(run.find(metrics::kSentMessages)->second.sum));
    return exact;
  }
  PerRun row = count_by_run(outcome, [](const auto& version) { return version.sent; });
  std::uint64_t told = std::accumulate(row.begin(), row.end(), std::uint64_t{0});
  if (told == 0) {
    row.assign(row.size(), 1);
    told = row.size();
  }
  std::uint64_t sent = outcome.messages.sent;
  for (const metrics::VersionRecord& version : outcome.foreign) sent -= std::min(sent, version.sent);
  const double messages = static_cast<double>(sent) / static_cast<double>(told);
  for (std::uint64_t& run : row)
    run = static_cast<std::uint64_t>(std::llround(messages * static_cast<double>(run)));
  return row;
}

/// Adds the per-run values of a check's metric to `samples.named`. For some times only a lower bound is
/// known, and is used as the value: if the measurement was interrupted, or if the time is infinite in a run
/// that waited less than the full recovery period. A metric that has only interrupted measurements is added
/// only if `is_needed`.
void add_row_of(const checks::MetricSpec& metric, const metrics::ProgramResult& programs, Samples& samples,
                bool is_needed = false) {
  PerRun row(samples.runs(), kNotEvaluated);
  bool is_observed = false;
  std::size_t lower_bounds = 0;
  for (std::size_t run = 0; run < std::min(row.size(), programs.stats.size()); ++run) {
    const metrics::StatsByMetric& stats_by_metric = programs.stats[run];
    const auto found = stats_by_metric.find(metric.name);
    if (found == stats_by_metric.end() || found->second.count + found->second.censored == 0) continue;
    const metrics::MetricStats& stats = found->second;
    is_observed |= stats.count > 0;
    std::int64_t value = stats.count > 0 ? checks::value_of(metric, stats) : stats.max_censored;
    const auto shortened =
        value == kNever ? stats_by_metric.find(checks::kShortenedWait) : stats_by_metric.end();
    if (shortened != stats_by_metric.end()) value = shortened->second.max;
    lower_bounds += stats.count == 0 || shortened != stats_by_metric.end() ? 1U : 0U;
    row[run] = static_cast<std::uint64_t>(value);
  }
  if (!is_observed && !(is_needed && lower_bounds > 0)) return;
  samples.named.emplace(metric.name, std::move(row));
  if (lower_bounds > 0) samples.lower_bounds.emplace(metric.name, lower_bounds);
}

/// Adds per-run values for each kind of traffic, such as one port, in each phase of the run. A run without
/// that traffic gets 0.
void add_traffic_parts(const metrics::ProgramResult& programs, Samples& samples) {
  for (std::size_t run = 0; run < std::min(samples.runs(), programs.stats.size()); ++run)
    for (const auto& [name, stats] : programs.stats[run])
      if (name.starts_with(checks::kTrafficPart) || name == checks::kIdlePackets)
        samples.named.try_emplace(name, samples.runs()).first->second[run] =
            static_cast<std::uint64_t>(stats.sum);
}

void add_results(const metrics::Outcome& outcome, Samples& samples) {
  if (!outcome.programs) return;
  for (const checks::MetricSpec* metric : checks::metric_specs()) {
    if (!metric->is_compared) continue;
    add_row_of(*metric, *outcome.programs, samples);
    if (metric->is_traffic) add_row_of({.name = metric->per, .meaning = ""}, *outcome.programs, samples);
    add_row_of({.name = metric->net, .meaning = "", .total = metric->total}, *outcome.programs, samples);
  }
  add_traffic_parts(*outcome.programs, samples);
  std::map<std::string, PerRun>& findings = samples.findings.emplace();
  // An `endless-exchange` finding is skipped: it only restates the traffic, which has separate metrics.
  for (const metrics::Finding& finding : outcome.programs->findings)
    if (const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
        metric == nullptr ? finding.kind.name != checks::kEndlessExchange.name
                          : metric->counts_findings() || metric->name == checks::kWaived)
      findings.try_emplace(checks::signature_of(finding), samples.runs()).first->second.at(finding.run) = 1;
  samples.slowest.assign(samples.runs(), 0);
  for (const metrics::VersionRecord& version : outcome.versions)
    if (std::uint64_t& slowest = samples.slowest.at(version.run); version.latency() != kNever)
      slowest = std::max(slowest, static_cast<std::uint64_t>(version.latency()));
}

std::map<std::string, std::uint64_t> count_signatures(const metrics::ProgramResult& found) {
  std::map<std::string, std::set<std::uint32_t>> runs;
  for (const metrics::Finding& finding : found.findings)
    if (needs_no_statistics(finding)) runs[checks::signature_of(finding)].insert(finding.run);
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [signature, own] : runs) counts[signature] = own.size();
  return counts;
}

/// Adds the per-run values for a bound on a rate to `Samples::rates`, unless other members of `Samples` cover
/// that bound. Fractions are rounded up, so that a rate exactly at its bound still meets it.
void add_rate(const scenario::Expectation& rate, const scenario::Scenario& scenario,
              const metrics::Outcome& outcome, Samples& samples) {
  const verdict::RateGoal goal = verdict::goal_of(rate.condition);
  if (rate.during.empty() && goal.at_least) return;
  const metrics::Outcome part =
      rate.during.empty() ? outcome : verdict::part_during(rate.during, scenario, outcome).outcome;
  const PerRun all = count_by_run(part, [](const auto&) { return 1; });
  PerRun good = count_by_run(part, [&](const auto& version) {
    return (version.latency() <= goal.within) == goal.at_least ? kFullRate : 0;
  });
  for (std::size_t run = 0; run < all.size(); ++run)
    good[run] = all[run] == 0 ? kNotEvaluated : (good[run] + all[run] - 1) / all[run];
  samples.rates[text_of(rate.that, rate.during)] = std::move(good);
}

/// Returns the samples without the latency percentiles. `held` is the lowest verdict at which an expectation
/// counts as holding.
Samples samples_without_percentiles(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                    Verdict held = Verdict::pass) {
  HEARSAY_CHECK(!outcome.interrupted, "only whole runs are compared");
  Samples samples{.seed = outcome.seed, .nodes = outcome.nodes, .versions = scenario.publish.versions};
  samples.committed = committed_by(scenario, outcome, kNever - 1);
  samples.reached = count_good(scenario, outcome, outcome.nodes, [&](const auto& version) {
    return std::llround(metrics::share_holding(version) * outcome.nodes);
  });
  samples.learned = count_by_run(outcome, [](const auto& version) { return version.deliveries; });
  samples.sent = sent_by_run(outcome);
  if (outcome.programs) samples.acknowledged = count_by_run(outcome, [](const auto&) { return 1; });
  add_results(outcome, samples);
  for (const scenario::Expectation& each : scenario.expectations)
    if (each.condition.is_rate()) add_rate(each, scenario, outcome, samples);
  for (const Duration bound : evaluated_bounds(scenario))
    samples.within[bound] = committed_by(scenario, outcome, bound);
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const scenario::Expectation& each = scenario.expectations[i];
    const bool may_be_skipped = each.severity == scenario::Severity::warn;
    if (const auto row =
            verdict::runs_that_hold(scenario, i, outcome, may_be_skipped ? Verdict::inconclusive : held))
      samples.held_bounds[text_of(each.that, each.during)] = *row;
  }
  return samples;
}

/// Compensates for the timing error of a live run, so that it does not look like a regression. Raises each
/// count of good results in `now` towards that in `before`, but no higher than in `best`, which is the new
/// runs with every uncertain time resolved in their favour.
void compensate_for_slack(const Samples& before, const Samples& best, Samples& now) {
  const auto raise = [](const PerRun& was, const PerRun& max, PerRun& is) {
    for (std::size_t run = 0; run < std::min(was.size(), is.size()); ++run)
      is[run] = std::max(is[run], std::min(was[run], max[run]));
  };
  raise(before.committed, best.committed, now.committed);
  raise(before.reached, best.reached, now.reached);
  for (auto& [time, row] : now.within)
    if (before.within.contains(time)) raise(before.within.at(time), best.within.at(time), row);
  for (auto& [today, row] : now.held_bounds)
    if (const PerRun* const was = row_of_expectation(before.held_bounds, today))
      raise(*was, best.held_bounds.at(today), row);
  for (auto& [today, row] : now.rates)
    if (const PerRun* const was = row_of_expectation(before.rates, today))
      raise(*was, best.rates.at(today), row);
}

}  // namespace

Samples samples_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  Samples samples = samples_without_percentiles(scenario, outcome);
  const metrics::Summary summary = metrics::summarize(outcome);
  for (const auto& [name, share] : kLatencyPercentiles)
    if (const auto latency = metrics::latency(summary, share))
      samples.pace[name] = {*latency, committed_by(scenario, outcome, *latency)};
  if (outcome.programs) samples.signatures = count_signatures(*outcome.programs);
  return samples;
}

Samples samples_after(const Samples& before, const scenario::Scenario& scenario,
                      const metrics::Outcome& outcome, Verdict held, Duration slack) {
  Samples samples = samples_without_percentiles(scenario, outcome, held);
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (const std::string name(metric->name);
        outcome.programs && before.named.contains(name) && !samples.named.contains(name))
      add_row_of(*metric, *outcome.programs, samples, true);
  if (slack > 0)
    compensate_for_slack(
        before, samples_without_percentiles(scenario, verdict::at_best(outcome), Verdict::inconclusive),
        samples);
  const metrics::Summary summary = metrics::summarize(outcome);
  for (const auto& [name, share] : kLatencyPercentiles) {
    const auto pace = before.pace.find(name);
    const Duration latency = metrics::latency(summary, share).value_or(kNever);
    samples.pace[name] = {latency};
    if (pace == before.pace.end()) continue;
    const Duration was = pace->second.latency;
    const auto within_or_as_before = [&](Duration time) {
      return count_good(scenario, outcome, 1, [&](const metrics::VersionRecord& version) {
        return version.latency() <= time || (slack > 0 && version.earliest <= version.published + was) ? 1U
                                                                                                       : 0U;
      });
    };
    const auto allowed = static_cast<Duration>(kTimeMargin * static_cast<double>(was));
    const auto sooner = static_cast<Duration>(static_cast<double>(was) / kTimeMargin);
    samples.pace[name] = {latency, within_or_as_before(allowed),
                          committed_by(scenario, outcome, std::min(sooner, was - slack)),
                          within_or_as_before(kSeveralTimes * was)};
  }
  return samples;
}

bool has_only_slack(const metrics::Outcome& outcome) {
  return outcome.clock && !verdict::interference(outcome);
}

/// The metric `crashes` also counts nodes that are merely slow to respond, so only exits, hangs and deadlocks
/// qualify.
bool needs_no_statistics(const metrics::Finding& finding) {
  if (finding.metric == checks::kCrashes)
    return finding.exit || finding.kind.name == checks::kHang.name ||
           finding.kind.name == checks::kDeadlock.name;
  return finding.metric == checks::kReports || finding.metric == checks::kForbidden ||
         finding.metric == checks::kViolations;
}

std::string text_of(const std::string& that, const std::string& during) {
  return that + (during.empty() ? "" : " during " + during);
}

bool same_expectation(const std::string& one, const std::string& other) {
  const auto without_spaces = [](std::string text) {
    std::erase(text, ' ');
    return text;
  };
  return without_spaces(one) == without_spaces(other);
}

const PerRun* row_of_expectation(const std::map<std::string, PerRun>& rows, const std::string& text) {
  const auto found =
      std::ranges::find_if(rows, [&](const auto& each) { return same_expectation(each.first, text); });
  return found == rows.end() ? nullptr : &found->second;
}

}  // namespace hearsay::regression
