#include "search/test_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <vector>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/kinds.hpp"
#include "checks/membership_views.hpp"
#include "scenario/groups.hpp"

namespace hearsay::search {

namespace {

std::string format_rounded(Duration time) { return format_duration(rounded_up(time)); }

/// Returns a phrase such as "failure detected in 6s" or "2 false positives". Empty if the run has no value
/// for the metric.
std::string of_metric(const checks::MetricSpec& metric, const Test& test,
                      const metrics::ProgramResult& run_result) {
  const std::optional<metrics::MetricStats> stats = run_result.stats_of(metric.name);
  if (metric.in_test_row.empty() || !stats || stats->count == 0) return "";
  const std::int64_t value = checks::value_of(metric, *stats);
  if (metric.unit == checks::MetricSpec::Unit::count)
    return value == 0 ? fmt::format("no {}", metric.in_test_row)
                      : format_count(static_cast<std::uint64_t>(value), metric.in_test_row);
  const bool has_left = metric.name == checks::kDetection &&
                        std::ranges::contains(test.test.steps, "stop", &testgen::TestStep::kind);
  return value == 0 || value == kNever
             ? ""
             : fmt::format("{} in {}", has_left ? "leave detected" : metric.in_test_row,
                           format_rounded(value));
}

/// Returns a phrase if the run measured latency and at least half of its writes missed their deadline, and
/// otherwise "".
std::string of_late_median(const Test& test, const TestResult& result) {
  const metrics::Summary summary = metrics::summarize(result.outcome);
  return test.test.is_timed && result.scenario.programs.durable && !summary.latencies.empty() &&
                 !metrics::latency(summary, 0.5)
             ? "p50 latency over " + format_duration(result.scenario.publish.deadline)
             : "";
}

std::string of_waivers(const metrics::ProgramResult& run_result) {
  const std::vector<metrics::Finding> all = run_result.findings_of(checks::kWaived);
  return all.empty() ? "" : fmt::format("{} is violated, but tolerated", quote(all.front().mark));
}

}  // namespace

bool has_wrong_keys(const metrics::ProgramResult& run_result) {
  return run_result.count_of(checks::kDiverged) + run_result.count_of(checks::kUndone) +
             run_result.count_of(checks::kMisordered) >
         0;
}

std::string of_versions(const Test& test, const metrics::Outcome& outcome) {
  const metrics::ProgramResult& programs = outcome.programs.value();
  const metrics::Summary summary = metrics::summarize(outcome);
  const std::uint64_t writes = summary.published + checks::gaps_of(checks::kCommits, programs).unchecked;
  if (checks::losses_in(programs) > 0)
    return fmt::format("{} of {} acknowledged writes were missing on a node {} after the {}",
                       checks::losses_in(programs), writes,
                       format_rounded(kUsualDeadline + test.recovery_period()),
                       test.test.steps.empty() ? "last write" : "faults");
  if (has_wrong_keys(programs)) return fmt::format("some keys are wrong after {} writes", writes);
  for (const std::string_view metric : {checks::kGone, checks::kMissing, checks::kDiverged, checks::kUndone})
    if (std::string gaps = checks::gaps_in_words(*checks::metric_named(metric), programs, false);
        !gaps.empty())
      return gaps;
  const bool has_death = std::ranges::any_of(
      test.test.steps, [](const testgen::TestStep& step) { return step.is_death() && !step.traits().gap; });
  const std::string_view nodes = has_death ? "survivors" : "nodes";
  std::string text = programs.stats_of(checks::kDiverged)
                         ? fmt::format("all {} serve the same values after {} writes", nodes, writes)
                         : fmt::format("all {} writes reached all {}", writes, nodes);
  const auto median = metrics::latency(summary, 0.5);
  if (!test.test.is_timed || !median) return text;
  const Duration rounded = std::max((*median + kMillisecond - 1) / kMillisecond, Duration{1}) * kMillisecond;
  return text + ", p50 " + (test.test.length ? format_rounded(*median) : format_duration(rounded));
}

bool goes_unnoticed(const Test& test, const TestResult& result) {
  const auto silences = [](const testgen::TestStep& step) {
    return step.effect == faults::Effect::stops || step.effect == faults::Effect::pauses ||
           step.effect == faults::Effect::separates;
  };
  const std::optional<metrics::MetricStats> deaths = result.run_result().stats_of(checks::kDeaths);
  // A membership view cannot show the death of a non-member, such as the primary that Redis Sentinels watch.
  const auto may_hit_a_member = [&result](const metrics::FaultHits& fault) {
    return fault.victims.empty() || std::ranges::any_of(fault.victims, [&result](NodeId node) {
             return scenario::server_of(result.scenario.programs, node).is_member;
           });
  };
  return deaths && deaths->sum == 0 && std::ranges::any_of(result.outcome.faults, may_hit_a_member) &&
         !test.may_go_unnoticed && std::ranges::any_of(test.test.steps, silences);
}

std::string refusals_in(const TestResult& result) {
  const std::vector<metrics::Finding> refused = result.run_result().findings_of(checks::kRefused);
  return refused.empty() ? "" : ". " + capitalized(refused.front().text);
}

std::string what_held(const Test& test, const TestResult& result) {
  std::vector<std::string> parts;
  if (!result.outcome.versions.empty() &&
      (result.scenario.programs.durable || result.has_evaluated_versions()))
    parts.push_back(of_versions(test, result.outcome));
  parts.push_back(of_late_median(test, result));
  for (const checks::MetricSpec* metric : checks::metric_specs())
    parts.push_back(of_metric(*metric, test, result.run_result()));
  if (const auto differences = result.run_result().stats_of(checks::kDisagreements);
      differences && differences->sum == 0 &&
      result.run_result().count_of(checks::kBehind) + result.run_result().count_of(checks::kDetachedNodes) +
              result.run_result().count_of(checks::kUnsynced) ==
          0)
    parts.emplace_back("all nodes agree");
  const auto breaks_an_invariant = [&result](const metrics::Finding& each) {
    return each.metric == checks::kWaived ||
           result.scenario.programs.server.value().invariants.contains(each.request);
  };
  if ((result.run_result().stats_of(checks::kBroken) || result.run_result().stats_of(checks::kBreaches)) &&
      std::ranges::none_of(result.run_result().findings, breaks_an_invariant))
    parts.emplace_back("the invariants hold");
  parts.push_back(of_waivers(result.run_result()));
  if (goes_unnoticed(test, result))
    parts.emplace_back(test.test.versions == 0 ? "no node noticed the fault"
                                               : "no node noticed that another one was away");
  std::erase(parts, "");
  return fmt::format("{}{}", fmt::join(parts, "; "), refusals_in(result));
}

std::string in_brief(const Test& test, const TestResult& result,
                     const std::optional<metrics::ExtendedWait>& overtime) {
  constexpr std::size_t kMaxColumns = 78;
  const metrics::ProgramResult& run_result = result.run_result();
  std::vector<std::string> parts = {of_waivers(run_result)};
  if (overtime) parts.push_back("recovered only within " + format_duration(overtime->recovery_period));
  parts.push_back(of_late_median(test, result));
  if (run_result.count_of(checks::kRefused) > 0)
    parts.push_back(fmt::format("nodes acknowledged {} of {} writes",
                                test.test.versions - run_result.unanswered, test.test.versions));
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (const std::optional<metrics::MetricStats> stats = run_result.stats_of(metric->name);
        stats && stats->sum > 0)
      parts.push_back(of_metric(*metric, test, run_result));
  if (goes_unnoticed(test, result)) parts.emplace_back("no node was marked dead");
  if (!result.outcome.versions.empty() &&
      (result.scenario.programs.durable || result.has_evaluated_versions()))
    parts.push_back(of_versions(test, result.outcome));
  std::string text;
  for (const std::string& part : parts)
    if (!part.empty() && text.size() + part.size() + (text.empty() ? 0 : 2) <= kMaxColumns)
      text += (text.empty() ? "" : "; ") + part;
  return text.empty() && !run_result.traffic.services.empty() ? "no crash and no hang" : text;
}

std::string how_late(const metrics::ExtendedWait& overtime) {
  return fmt::format("after more than {} and at most {} without faults", format_duration(overtime.too_short),
                     format_duration(overtime.recovery_period));
}

std::string what_failed(const verdict::Failure& failure, const TestResult& result) {
  const metrics::Finding& first = failure.finding;
  if (!failure.is_violation())
    return first.text.empty() ? failure.text() : "without any fault, " + first.text;
  if (first.has_untested_attribution) return failure_in_brief(failure, result);
  std::set<std::string> different;
  for (const metrics::Finding& finding : result.run_result().findings_of(first.metric))
    if (failure.may_recover() || checks::signature_of(finding) == failure.signature())
      different.insert(finding.text);
  const bool advises = failure.spec->timeline == checks::MetricSpec::TimelineKind::members;
  return first.text +
         (different.size() == 1
              ? ""
              : fmt::format(". There {} like this", different.size() == 2
                                                        ? "is 1 more"
                                                        : fmt::format("are {} more", different.size() - 1))) +
         (advises ? ". " + capitalized(first.kind.should) : "");
}

std::string failure_in_brief(const verdict::Failure& failure, const TestResult& result) {
  if (!failure.is_violation()) return what_failed(failure, result);
  std::string title = checks::title_of(failure.finding);
  title.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(title.front())));
  return title;
}

std::string why_untested(const verdict::ScenarioResult& evaluation) {
  for (const bool must_fail : {true, !evaluation.reasons.empty()})
    for (const verdict::ExpectationResult& evaluated : evaluation.expectations)
      if (evaluated.verdict == verdict::Verdict::inconclusive &&
          (evaluated.severity == scenario::Severity::fail || !must_fail))
        return evaluated.obstacle.empty() ? evaluated.why : evaluated.obstacle;
  return evaluation.reasons.empty() ? "" : evaluation.reasons.front();
}

std::string waste_in(const Test& fault_free, const metrics::Outcome& outcome) {
  // Ten messages per write on each link.
  const std::uint64_t many =
      std::max<std::uint64_t>(200, 10ULL * fault_free.test.nodes * (fault_free.test.nodes - 1));
  const std::uint64_t each = outcome.messages.sent / std::max<std::size_t>(outcome.versions.size(), 1);
  if (each < many) return "";
  return fmt::format("the nodes sent {} messages per write. Do they forward writes that they already know?",
                     each);
}

std::string in_short(const Test& test) {
  constexpr std::size_t kMaxNamed = 4;
  std::vector<std::string> parts = {format_count(test.test.nodes, "node") +
                                    (test.has_two_releases ? " of two releases" : "")};
  if (test.test.versions > 0) parts.push_back(format_count(test.test.versions, "write"));
  if (test.test.steps.size() > kMaxNamed)
    return fmt::format("{} and {} steps", fmt::join(parts, ", "), test.test.steps.size());
  for (const testgen::TestStep& step : test.test.steps)
    if (!std::ranges::contains(parts, noun_of(step))) parts.push_back(noun_of(step));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string lead_of(const Test& test) {
  return test.is_fixed() ? "" : fmt::format("with {}: ", in_short(test));
}

Duration rounded_up(Duration time) {
  const Duration unit = time < kSecond ? kMillisecond : time < 10 * kSecond ? 100 * kMillisecond : kSecond;
  return std::max((time + unit - 1) / unit, Duration{1}) * unit;
}

}  // namespace hearsay::search
