// Derives the verdict of `check` for one scenario, and the advice that goes with it.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "compare/check_sides.hpp"
#include "regression/decide.hpp"
#include "regression/unpaired_test.hpp"
#include "scenario/pattern.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::compare {
namespace {

using scenario::Scenario;
using verdict::Verdict;

/// Returns an explanation if the scenario reads its servers too infrequently to show a change in latency.
std::optional<std::string> coarse_reads(const Scenario& scenario, const metrics::Outcome& now) {
  const std::optional<Duration> median = metrics::latency(metrics::summarize(now), 0.5);
  if (!scenario.programs.server || !median) return std::nullopt;
  const bool is_by_choice = !scenario.clients.timed || scenario.clients.precision > *median / 10;
  if (!is_by_choice || now.programs.value().precision <= *median / 10) return std::nullopt;
  return verdict::why_unsure(scenario, now);
}

/// Returns why the older build has no results to compare with, or "" if it has.
std::string why_nothing_to_compare(const CheckJob& work, const metrics::Outcome& now) {
  if (!work.older) return work.why_alone;
  const regression::Samples& before = work.before.value().samples;
  const auto crashes = before.named.find(std::string(checks::kCrashes));
  const bool never_starts = before.runs() >= work.runs && crashes != before.named.end() &&
                            !std::ranges::contains(crashes->second, 0U) && std::ranges::max(before.sent) == 0;
  return never_starts && now.messages.sent > 0 ? "it crashes at its start in every run" : "";
}

/// Adds to `check` the reasons why a regression cannot be ruled out, and the number of runs that would decide
/// it. Fewer than `min` runs cannot show any change, and `max` is the most that the scenario may get.
void add_inconclusive_reasons(const CheckJob& work, std::uint64_t min, std::uint32_t max,
                              report::CheckResult& check) {
  const metrics::Outcome& now = check.result.outcome;
  const std::size_t there = work.against ? max : work.before->samples.runs();
  const bool has_too_few = std::min<std::size_t>(there, max) < min;
  std::uint64_t runs = !has_too_few ? 0 : now.programs ? regression::kFirstRuns : min;
  for (const regression::Change& change : check.changes) {
    if (change.reason == regression::Reason::no_longer_holds)
      check.reasons.push_back(change.name + " held before the change");
    if (change.reason == regression::Reason::same_program)
      check.reasons.push_back(change.name +
                              ": this failure may be new, since its node runs the same program on both "
                              "sides; compare with a baseline");
    if (change.reason == regression::Reason::inexact)
      return check.reasons.push_back(report::name(change) + " may be worse; " +
                                     verdict::why_unsure(work.scenario, now));
    runs = std::max(runs, change.statistics.runs_to_decide);
  }
  if (runs == 0) return;
  if (now.programs && now.runs < there && there >= min) runs = std::min<std::uint64_t>(runs, there);
  check.advised_runs = runs;
  check.needs_larger_baseline = runs > there && !work.against;
  const bool needs_more_old_runs = std::ranges::any_of(check.changes, [](const regression::Change& each) {
    return each.is_undecided() && each.statistics.needs_more_old_runs;
  });
  const std::string what =
      has_too_few           ? format_count(std::min<std::size_t>(there, max), "run") + " cannot show a change"
      : needs_more_old_runs ? "more new runs cannot decide this"
                            : "not statistically significant yet";
  check.reasons.push_back(check.needs_larger_baseline
                              ? fmt::format("{}, and the baseline has only {}: go back to before the change, "
                                            "and measure with --update --repeat {}",
                                            what, format_count(there, "run"), runs)
                              : fmt::format("{}; give --repeat {}", what, runs));
}

}  // namespace

report::CheckResult evaluated_check(const CheckJob& work, metrics::Outcome outcome, const CheckTerms& terms,
                                    const PlaceInSuite& place) {
  const auto& [error, max, why_cut_short, new_in_suite] = place;
  const bool is_cut_short = !why_cut_short.empty();
  report::CheckResult check{.result = {work.scenario, std::move(outcome), {}, ""},
                            .against = work.against ? terms.against : terms.baseline,
                            .notes = work.notes,
                            .gaps = work.gaps,
                            .is_against_build = work.against,
                            .warnings = work.warnings,
                            .base_commit = work.against ? terms.base_commit : ""};
  check.result.evaluation = verdict::evaluate(work.scenario, check.result.outcome);
  check.reasons = check.result.evaluation.reasons;
  check.reasons.append_range(check.result.evaluation.unevaluated);
  const metrics::Outcome& now = check.result.outcome;
  if (const std::string why = why_nothing_to_compare(work, now); !why.empty()) {
    static const scenario::Pattern line_break(R"(\n *)");
    check.is_alone = true;
    check.verdict = std::min(check.result.evaluation.verdict, Verdict::inconclusive);
    check.reasons.push_back("nothing was compared, since the older build cannot run: " +
                            line_break.replaced(why, " "));
    return check;
  }
  const regression::Samples& before = work.before->samples;
  if (const std::optional<std::string> external_traffic = verdict::interference(now)) {
    check.reasons.push_back(*external_traffic + ", so these runs are not checked; keep other clients away");
    return check;
  }
  // A metric of the old runs that the new runs do not have is a regression. Apply that rule only once all
  // planned runs are made, since a few runs may miss a metric by chance.
  const bool needs_all_metrics =
      now.runs >= work.runs && regression::needs_same_metrics(work.before->keys, work.keys);
  const std::size_t stops_before = work.stops_early ? work.runs : 0;
  check.changes = regression::compare(
      before, {work.scenario, now, check.result.evaluation},
      {error, work.before->keys, needs_all_metrics, is_cut_short, work.unchanged_nodes, new_in_suite,
       work.before->has_other_method, stops_before,
       is_cut_short && work.older && work.adds_runs && before.runs() < regression::kFirstRuns});
  if (!work.against && std::ranges::any_of(check.changes, [&](const regression::Change& each) {
        return each.reason == regression::Reason::no_baseline_value && work.before->program != terms.program;
      }))
    check.gaps.emplace_back(
        "to compare all metrics, go back to a build that you trust; there, --update renews the baseline");
  if (const auto median = before.pace.find("p50");
      now.clock && median != before.pace.end() && now.clock->slack > median->second.latency / 10)
    check.gaps.push_back(
        fmt::format("the machine can add up to {} to these live latencies, so a smaller change may pass; "
                    "--world sim is exact",
                    format_duration(now.clock->slack)));
  const Verdict of_changes = regression::verdict_of(check.changes);
  if (work.before->has_other_method && of_changes != Verdict::pass) {
    check.reasons.push_back(
        work.against
            ? "the other hearsay measures by other rules, which may cause these changes"
            : "another release of Hearsay measured the baseline by other rules, which may cause these "
              "changes or hide a regression; go back to a build that you trust, and measure with --update");
    check.verdict = Verdict::inconclusive;
    return check;
  }
  if (!work.against && work.before->program != terms.program && of_changes != Verdict::pass)
    check.notes.emplace(check.notes.begin(),
                        "another release measured the baseline, so Hearsay itself may be the cause: if your "
                        "earlier code fails too, renew the baseline with --update");
  if (of_changes == Verdict::fail) {
    if (checks::storm_in(now) != nullptr) check.reasons.clear();
    check.verdict = Verdict::fail;
    return check;
  }
  check.is_unfinished = is_cut_short;
  if (is_cut_short)
    check.reasons.push_back("no further runs, since " + why_cut_short);
  else
    add_inconclusive_reasons(work, regression::min_runs(error), max, check);
  if (std::optional<std::string> why = coarse_reads(work.scenario, now); why && check.reasons.empty())
    check.reasons.push_back(std::move(*why));
  check.verdict = check.reasons.empty() ? of_changes : Verdict::inconclusive;
  // Compute the sensitivity as if the older build had made all its planned runs. It stops early only if both
  // builds sent the same messages, so any real change would have led to all of them.
  const std::size_t older_runs = std::max(before.runs(), stops_before);
  check.visible_share =
      regression::visible_share(now, older_runs, work.against ? max : older_runs, max, error, stops_before);
  return check;
}

}  // namespace hearsay::compare
