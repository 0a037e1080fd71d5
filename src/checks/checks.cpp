#include "checks/checks.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <set>

#include "base/formatting.hpp"
#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/flood.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/unobserved.hpp"

namespace hearsay::checks {

Checks::Checks(const scenario::Scenario& scenario, history::History& history,
               metrics::ProgramResult& run_result)
    : scenario_(scenario), history_(history), run_result_(run_result) {
  run_result_.stats.resize(1);
  for (const Kind& kind : kinds())
    if (applies(kind, scenario)) {
      all_.push_back({&kind, kind.make({scenario, history, run_result})});
      history.add_observer(*all_.back().check);
    }
}

Tick Checks::settles() const {
  Tick latest = 0;
  for (auto entry = all_.begin(); entry != all_.end() && latest != kNever; ++entry)
    latest = std::max(latest, entry->check->settles());
  return latest;
}

bool Checks::are_timing() const {
  return std::ranges::any_of(all_, [](const Entry& entry) { return entry.check->is_timing(); });
}

void Checks::take_sample(Tick now) {
  for (Entry& entry : all_)
    if (entry.check->settles() != kNever) {
      entry.satisfied_since = std::min(entry.satisfied_since, now);
    } else if (entry.satisfied_since != kNever) {
      entry.was_satisfied_for = now - std::exchange(entry.satisfied_since, kNever);
      entry.relapsed_at = now;
      ++relapses_;
    }
}

bool Checks::has_recent_violation(Tick now, Duration stability_window) const {
  return std::ranges::any_of(all_, [&](const Entry& entry) {
    return entry.satisfied_since == kNever && entry.was_satisfied_for >= stability_window &&
           entry.relapsed_at > now - stability_window;
  });
}

void Checks::reset_stability_windows() {
  for (Entry& entry : all_) entry.satisfied_since = kNever;
}

Tick Checks::correct_since() const {
  return std::ranges::max_element(all_, {}, &Entry::satisfied_since)->satisfied_since;
}

Tick Checks::satisfied_since() const {
  Tick latest = 0;
  for (const Entry& entry : all_)
    if (entry.satisfied_since != kNever) latest = std::max(latest, entry.satisfied_since);
  return latest;
}

/// Whether the description's jq filter currently raises errors on the responses that the check `kind` needs.
/// If so, marks the check's metrics as not evaluated in `run_result`.
bool Checks::is_hidden_by_filter_error(const Kind& kind, metrics::ProgramResult& run_result) const {
  const std::optional<std::string> error = history_.filter_errors().open_error(kind.request);
  if (!error) return false;
  for (const MetricSpec& metric : kind.metrics) run_result.cannot_evaluate(metric.name, *error);
  note_unobserved(run_result, *error);
  return true;
}

void Checks::conclude(metrics::ProgramResult& run_result) const {
  const std::size_t earlier = run_result.findings.size();
  for (const Entry& entry : all_)
    if (!is_hidden_by_filter_error(*entry.kind, run_result)) entry.check->conclude(run_result);
  const bool has_faults = std::ranges::any_of(
      scenario_.faults, [](const scenario::Fault& each) { return each.effect != scenario::Effect::settles; });
  for (metrics::Finding& finding : std::span(run_result.findings).subspan(earlier)) {
    finding.scope.until = std::min(finding.scope.until, history_.phase().at);
    if (const MetricSpec* const metric = metric_named(finding.metric);
        // The finding is assumed to need a fault, until a control run without faults shows it too.
        metric != nullptr && metric->is_symptom)
      finding.needs_a_fault = has_faults;
  }
  limit_repairs(scenario_, history_.tolerances().all(), run_result.findings);
}

void Checks::conclude() {
  const auto earlier = std::ssize(run_result_.findings);
  conclude(run_result_);
  has_concluded_ = true;
  if (!run_result_.waits.is_short) {
    for (auto each = run_result_.findings.begin() + earlier; each != run_result_.findings.end(); ++each)
      run_result_.concluded.insert(control_key_for(*each, history_.tolerances().all()));
    return;
  }
  std::set<std::string> failing;
  for (const metrics::Finding& failure :
       evaluate(scenario_, run_result_.findings, history_.tolerances().all()).failures())
    failing.insert(failure.metric);
  run_result_.findings.erase(
      std::remove_if(run_result_.findings.begin() + earlier, run_result_.findings.end(),
                     [&](const metrics::Finding& each) { return !failing.contains(each.metric); }),
      run_result_.findings.end());
}

void Checks::add_kept(std::vector<metrics::Finding>& findings) const {
  std::set<std::string> present;
  for (const metrics::Finding& finding : findings) present.insert(signature_of(finding));
  for (const metrics::Finding& finding : kept_)
    if (!present.contains(signature_of(finding))) findings.push_back(finding);
}

OpenProblems Checks::open() const {
  std::set<std::string> kept;
  for (const metrics::Finding& finding : kept_) kept.insert(signature_of(finding));
  OpenProblems open;
  for (EvaluatedFinding& each : evaluate_now().all) {
    open.has_lasting_failure |= each.status == FindingStatus::fails && !each.spec->may_recover;
    if (each.status <= FindingStatus::known && each.spec->may_recover &&
        (kept.empty() || !kept.contains(signature_of(each.finding))))
      open.failures.push_back(std::move(each));
  }
  return open;
}

bool Checks::needs_full_ending() const {
  const scenario::RunLimits& limits = scenario_.plan.limits;
  if (limits.ending == scenario::RunEnding::full ||
      (scenario_.programs.checks.has("check") && settles() == kNever))
    return true;
  metrics::ProgramResult run_result = {run_result_.findings};
  conclude(run_result);
  return !run_result.description_error.empty() ||
         std::ranges::any_of(
             std::span(run_result.findings).subspan(run_result_.findings.size()),
             [&](const metrics::Finding& each) {
               return limits.wanted.empty()
                          ? limits.ending == scenario::RunEnding::brief_unless_new_finding &&
                                !limits.concluded.contains(control_key_for(each, history_.tolerances().all()))
                          : has_signature(each, limits.wanted);
             });
}

void Checks::keep_open_failures() {
  for (EvaluatedFinding& failure : open().failures) {
    failure.finding.text +=
        fmt::format(". This was seen when a round ended, at {}", format_time(history_.phase().at));
    kept_.push_back(std::move(failure.finding));
  }
}

EvaluatedFindings Checks::evaluate_now() const {
  metrics::ProgramResult run_result = {run_result_.findings};
  if (settles() == kNever) conclude(run_result);
  if (!kept_.empty()) add_kept(run_result.findings);
  return evaluate(scenario_, run_result.findings, history_.tolerances().all());
}

Tick Checks::watch_until() const {
  Tick latest = 0;
  for (const Entry& entry : all_) latest = std::max(latest, entry.check->watches_until());
  return latest;
}

bool Checks::are_undecided() const {
  return std::ranges::any_of(all_, [](const Entry& entry) { return entry.check->is_undecided(); });
}

bool Checks::need_reference() const {
  return std::ranges::any_of(all_, [](const Entry& entry) { return entry.check->needs_reference(); });
}

void Checks::mark_unevaluated(const Kind& kind, const std::string& why) {
  for (const MetricSpec& metric : kind.metrics)
    if (metric.counts_findings() || !has_concluded_) run_result_.cannot_evaluate(metric.name, why);
}

/// Discards the time metrics of a check if the jq filter of its request (`Kind::request`) has ever raised an
/// error. No response could show a change while the filter failed, so the measured times may be far too long.
void Checks::drop_unobserved_times(const Kind& kind) {
  const std::optional<std::string> error = history_.filter_errors().first_error(kind.request);
  for (const MetricSpec& metric : kind.metrics)
    if (error && metric.unit == MetricSpec::Unit::time) {
      run_result_.stats.front().erase(std::string(metric.name));
      run_result_.cannot_evaluate(metric.name, *error);
    }
}

void Checks::finish(const std::optional<std::string>& why_broken_off) {
  add_kept(run_result_.findings);
  for (const Entry& entry : all_) {
    if (!has_concluded_) mark_unevaluated(*entry.kind, why_broken_off.value_or(""));
    if (entry.check->is_undecided())
      mark_unevaluated(*entry.kind,
                       why_broken_off.value_or("this run was not compared with one without faults"));
    if (!is_hidden_by_filter_error(*entry.kind, run_result_)) entry.check->finish(run_result_);
    drop_unobserved_times(*entry.kind);
  }
  limit_repairs(scenario_, history_.tolerances().all(), run_result_.findings);
  if (!has_concluded_ && std::ranges::any_of(run_result_.findings, is_flood)) warn_of_open_violations();
}

/// Reports the violations that were open when a flood of packets ended the run. The recovery period was not
/// over, and the cluster might still have recovered, so they only warn.
void Checks::warn_of_open_violations() {
  const Tick fault_free_since = history_.disturbances().fault_free_since();
  if (fault_free_since == kNever) return;
  metrics::ProgramResult open;
  conclude(open);
  std::set<std::string> kinds;
  for (metrics::Finding& violation :
       evaluate(scenario_, open.findings, history_.tolerances().all()).failures()) {
    if (!kinds.insert(violation.kind.name).second) continue;
    violation.text =
        fmt::format("when the flood ended the run, {} after the faults, this was still wrong: {}",
                    format_time(history_.phase().at - fault_free_since),
                    violation.observed.empty() ? violation.text : violation.observed);
    violation.missing = 0;
    run_result_.add(kWarning, std::move(violation));
  }
}

void Checks::count() {
  for (const MetricSpec* metric : metric_specs()) {
    const std::uint64_t count = metric->counts_findings() ? run_result_.count_of(metric->name) : 0;
    const bool is_declared = std::ranges::any_of(all_, [&](const Entry& entry) {
      return std::ranges::contains(entry.kind->metrics, metric->name, &MetricSpec::name);
    });
    if (count > 0) run_result_.unevaluated.erase(std::string(metric->name));
    if (count > 0 ||
        (metric->counts_findings() && is_declared && !run_result_.unevaluated.contains(metric->name)))
      run_result_.measure(metric->name).add(static_cast<std::int64_t>(count));
  }
  std::set<std::pair<std::string, std::string>> notes;
  const auto is_news = [&notes](const metrics::Finding& each) {
    return notes.emplace(each.kind.name, each.tolerated ? "" : each.request).second;
  };
  for (const metrics::Finding& warning : run_result_.findings_of(kWarning)) is_news(warning);
  for (const metrics::Finding& finding : std::vector(run_result_.findings)) {
    if (!finding.tolerated) run_result_.missing += finding.missing;
    if (const MetricSpec* metric = metric_named(finding.metric);
        metric != nullptr && metric->zero == MetricSpec::Zero::advisory &&
        expectation_on(metric->name, scenario_) == nullptr && is_news(finding))
      run_result_.add(kWarning, finding);
  }
}

}  // namespace hearsay::checks
