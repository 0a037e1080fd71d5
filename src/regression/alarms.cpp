#include "regression/alarms.hpp"

#include <algorithm>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/invariants.hpp"
#include "checks/kinds.hpp"
#include "regression/amounts.hpp"
#include "verdict/demand.hpp"

namespace hearsay::regression {
namespace {

using scenario::Expectation;

/// Returns, for each run, how many versions meet the condition of a bound on a rate.
Counts counts_for(const Expectation& rate, const Samples& samples) {
  const verdict::RateGoal goal = verdict::goal_of(rate.condition);
  const Duration time = goal.within;
  if (!rate.during.empty() || !goal.at_least)
    return {row_of_expectation(samples.rates, text_of(rate.that, rate.during)), kFullRate};
  if (samples.within.contains(time)) return {&samples.within.at(time), samples.versions};
  return {time == kNever - 1 ? &samples.committed : nullptr, samples.versions};
}

bool had_crashes(const Samples& before) {
  const auto counts = before.named.find(std::string(checks::kCrashes));
  return counts != before.named.end() && std::ranges::max(counts->second) > 0;
}

class Alarms {
 public:
  Alarms(const Samples& before, const Samples& samples, const NewRuns& now, const ComparisonTerms& terms,
         std::vector<ComparedMetric>& all)
      : before_(before), samples_(samples), now_(now), terms_(terms), all_(all) {}

  void add_expectation(std::size_t index) {
    const Expectation& expectation = now_.scenario.expectations[index];
    const std::string text = text_of(expectation.that, expectation.during);
    const bool fails = now_.evaluation.expectations.at(index).verdict == verdict::Verdict::fail;
    ComparedMetric& metric = metric_of(expectation, text);
    metric.of_check = expectation.condition.spec;
    metric.holds = expectation.condition.is_rate() && !fails && held(samples_, expectation);
    if (metric.of_check != nullptr && metric.of_check->counts_findings() &&
        is_never_measured(*metric.of_check)) {
      // The check did not run, so its expectation is not violated. The check's metric reports that it is no
      // longer measured.
      all_.erase(all_.begin() + (&metric - all_.data()));
      return;
    }
    if (!fails || expectation.severity != scenario::Severity::fail) return;
    if (!has_expectation(terms_.old_keys, text) && row_of_expectation(before_.held_bounds, text) == nullptr)
      metric.alarm = Reason::new_expectation;
    // The expectation held before, and fails now. For a rate, `held` computes a different figure from the
    // samples than the verdict used, so the two may disagree on unchanged runs. So also require that the rate
    // in the samples has fallen.
    else if (held(before_, expectation) && !(expectation.condition.is_rate() && metric.now >= metric.before))
      metric.alarm = Reason::no_longer_holds;
  }

  void note_latency_bounds() {
    for (const auto& within : samples_.within) {
      const auto breaks = [&](const Expectation& each) {
        return each.condition.is_rate() && verdict::goal_of(each.condition).within == within.first &&
               !held(samples_, each);
      };
      if (ComparedMetric* const metric = find(Kind::bound, name_of_rate_within(within.first)))
        metric->holds = std::ranges::none_of(now_.scenario.expectations, breaks);
    }
  }

  void add_failures() {
    scenario::SearchConfig earlier;  // The old signatures, which are matched as `[[known]]` entries are.
    if (before_.signatures)
      for (const auto& [signature, runs] : *before_.signatures) earlier.known[signature] = "";
    if (before_.findings)
      for (const auto& [signature, row] : *before_.findings) earlier.known[signature] = "";
    for (const checks::EvaluatedFinding& evaluated_finding :
         checks::evaluate(now_.scenario, now_.outcome).all) {
      const metrics::Finding& finding = evaluated_finding.finding;
      ComparedMetric* const metric = find(Kind::signature, checks::signature_of(finding));
      if (metric == nullptr) continue;
      metric->of_check = evaluated_finding.spec;
      if (evaluated_finding.status > checks::FindingStatus::known) continue;
      const bool is_new = checks::entry_for(finding, earlier).empty();
      if (is_new && needs_no_statistics(finding) && !terms_.has_few_old_runs)
        metric->alarm = Reason::new_bug;
      else if (is_new && !metric->gap && !metric->alarm)
        metric->alarm =
            terms_.new_in_suite.contains(metric->name) ? Reason::new_in_suite : Reason::new_failure;
      else if (!metric->alarm && evaluated_finding.status == checks::FindingStatus::fails &&
               terms_.unchanged_nodes.contains(finding.node))
        metric->alarm = Reason::same_program;
    }
  }

  /// Handles waived violations: violations of an invariant that are tolerated because of a fault, and that
  /// the metric `waived` counts. If a check's own count is 0 only because its violations were waived, that
  /// count is not compared. A baseline without the metric `waived` may have had the same violations, so their
  /// signatures are not compared with it.
  void note_waivers() {
    if (!now_.outcome.programs) return;
    for (ComparedMetric& metric : all_)
      if (metric.of_check != nullptr && !metric.gap &&
          now_.outcome.programs->count_of(metric.of_check->name) == 0 &&
          checks::has_waivers(metric.of_check->name, *now_.outcome.programs))
        metric.gap = Reason::waived;
    for (const metrics::Finding& finding : now_.outcome.programs->findings_of(checks::kWaived)) {
      ComparedMetric& metric = *find(Kind::signature, checks::signature_of(finding));
      metric.of_check = checks::metric_named(checks::kWaived);
      if (before_.named.contains(std::string(checks::kWaived))) continue;
      metric.before = NAN;
      metric.gap = Reason::no_baseline_value;
    }
  }

  /// Reports a traffic storm: a run that was ended because it sent many times as much as the old runs. Such a
  /// run has no other valid measurements, so all alarms except those for new bugs are cleared. The message
  /// metric gets the counts of the busiest old run and of the storm.
  void add_storm() {
    for (ComparedMetric& metric : all_) {
      if (metric.kind == Kind::signature && metric.name == checks::kTrafficStorm.name) {
        metric.alarm = Reason::storm;
      } else if (metric.kind == Kind::messages) {
        metric.alarm = Reason::storm;
        metric.before = std::ranges::max(metric.old_runs);
        metric.now = static_cast<double>(checks::size_of_storm(now_.outcome.programs.value()));
      } else if (metric.alarm != Reason::new_bug) {
        metric.alarm.reset();
        metric.gap = Reason::ended_by_storm;
      }
    }
  }

  /// Raises an alarm (a regression that needs no statistical test) for each metric that every old run
  /// measured and no new run has. There are two exceptions. If old runs crashed, a time such as `detection`
  /// may have come from the crash, and vanishes with its fix. And the metric `not_refilled`, which counts
  /// restarted nodes that are missing their older data, can vanish merely because a node writes one new file.
  void add_vanished_metrics() {
    if (const ComparedMetric* const now = find(Kind::count, std::string(checks::kCrashes));
        // Every new run crashes. That explains the missing metrics, and fails the comparison anyway.
        now != nullptr && now->before == 0 && now->now > 0 && !std::ranges::contains(now->new_runs, 0.0))
      return;
    for (ComparedMetric& metric : all_)
      if (metric.is_amount() && metric.of_check != nullptr && is_never_measured(*metric.of_check) &&
          metric.name != checks::kNotRefilled && !only_warns(*metric.of_check) &&
          !checks::why_not(*metric.of_check, now_.scenario) &&
          !std::ranges::contains(before_.named.at(metric.name), kNotEvaluated) &&
          (metric.of_check->counts_findings() || !had_crashes(before_)))
        metric.alarm = Reason::no_longer_measured;
  }

 private:
  ComparedMetric* find(Kind kind, const std::string& subject) {
    const auto found = std::ranges::find_if(all_, [&](const ComparedMetric& each) {
      return each.kind == kind &&
             (kind == Kind::bound ? same_expectation(each.name, subject) : each.name == subject);
    });
    return found == all_.end() ? nullptr : &*found;
  }

  ComparedMetric& metric_of(const Expectation& expectation, const std::string& text) {
    if (ComparedMetric* const listed = find(Kind::bound, text)) return *listed;
    const bool has_counts = expectation.condition.is_rate();
    return all_.emplace_back(fraction_metric(text, Kind::bound,
                                             has_counts ? counts_for(expectation, before_) : Counts(),
                                             has_counts ? counts_for(expectation, samples_) : Counts()));
  }

  bool only_warns(const checks::MetricSpec& spec) const {
    constexpr std::uint64_t kAnyCount = 1'000'000'000;
    return spec.counts_findings()
               ? checks::status_of_count(kAnyCount, spec, now_.scenario) != checks::FindingStatus::fails
               : spec.is_optional;
  }

  bool is_never_measured(const checks::MetricSpec& spec) const {
    return now_.outcome.programs && !samples_.named.contains(std::string(spec.name));
  }

  const Samples& before_;
  const Samples& samples_;
  const NewRuns& now_;
  const ComparisonTerms& terms_;
  std::vector<ComparedMetric>& all_;
};

}  // namespace

void add_alarms(const Samples& before, const Samples& samples, const NewRuns& now,
                const ComparisonTerms& terms, std::vector<ComparedMetric>& all) {
  Alarms alarms(before, samples, now, terms, all);
  for (std::size_t i = 0; i < now.scenario.expectations.size(); ++i) alarms.add_expectation(i);
  alarms.note_latency_bounds();
  alarms.add_failures();
  alarms.note_waivers();
  if (terms.needs_same_metrics) alarms.add_vanished_metrics();
  if (checks::storm_in(now.outcome) != nullptr) alarms.add_storm();
}

std::optional<scenario::TrafficLimit> traffic_limit(const Samples& before,
                                                    const scenario::Scenario& scenario) {
  constexpr double kTimesOfStorm = 30;
  const auto busiest = std::ranges::max_element(before.sent);
  if (busiest == before.sent.end() || *busiest == 0 || had_crashes(before)) return {};
  // Fall back on the length of the load if the run's length was not measured. That is shorter, so the limit
  // is no stricter.
  Duration length =
      std::max({scenario.run.length,
                static_cast<Duration>(scenario.publish.versions) * scenario.publish.interval, kSecond});
  if (const auto times =
          before.named.find(std::string(checks::metric_named(checks::kPacketsSinceFault)->per));
      times != before.named.end())
    if (const std::uint64_t time = times->second[static_cast<std::size_t>(busiest - before.sent.begin())];
        time != kNotEvaluated)
      length = std::max(length, static_cast<Duration>(time));
  const auto limit_for = [](std::uint64_t sent) {
    return static_cast<std::uint64_t>(kTimesOfStorm * at_least_small(static_cast<double>(sent)));
  };
  scenario::TrafficLimit limit = {limit_for(*busiest), length};
  if (const auto idle = before.named.find(std::string(checks::kIdlePackets)); idle != before.named.end())
    limit.while_idle = limit_for(std::max(*busiest, std::ranges::max(idle->second)));
  return limit;
}

Duration short_wait(const Samples& before) {
  Duration longest = 20 * kSecond;
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (const auto times = before.named.find(std::string(metric->name));
        metric->unit == checks::MetricSpec::Unit::time && times != before.named.end())
      for (const std::uint64_t time : times->second)
        if (time < static_cast<std::uint64_t>(kNever))
          longest = std::max(longest, static_cast<Duration>(time));
  return 2 * longest;
}

bool held(const Samples& samples, const Expectation& expectation) {
  const scenario::Condition& condition = expectation.condition;
  if (!condition.is_rate()) {
    const Samples::PerRun* const per_run =
        row_of_expectation(samples.held_bounds, text_of(expectation.that, expectation.during));
    return per_run != nullptr && !std::ranges::contains(*per_run, 0U);
  }
  const double share = fraction_metric("", Kind::bound, {}, counts_for(expectation, samples)).now;
  if (std::isnan(share)) return false;
  const verdict::RateGoal goal = verdict::goal_of(condition);
  return condition.quantile == 0 ? condition.holds(goal.at_least ? share : 1 - share)
                                 : share >= (goal.at_least ? goal.bound : 1 - goal.bound);
}

}  // namespace hearsay::regression
