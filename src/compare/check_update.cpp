// Measures a new baseline, and compares it with the one that it replaces.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "compare/check_sides.hpp"
#include "compare/stage_runner.hpp"
#include "regression/unpaired_test.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::compare {

std::vector<std::string> why_no_baseline(const report::Result& result) {
  const verdict::ScenarioResult& evaluation = result.evaluation;
  const metrics::Outcome& outcome = result.outcome;
  std::vector<std::string> why = evaluation.reasons;
  why.append_range(evaluation.unevaluated);
  why.append_range(evaluation.bugs);
  if (const std::optional<std::string> external_traffic = verdict::interference(outcome))
    why.push_back(*external_traffic);
  const auto learned = [](const metrics::VersionRecord& version) { return version.deliveries > 0; };
  if (result.scenario.publish.versions > 0 && std::ranges::none_of(outcome.versions, learned))
    why.emplace_back("no node learned anything");
  if (why.empty() || !outcome.programs) return why;
  const std::vector<metrics::Finding> crashes = outcome.programs->findings_of(checks::kCrashes);
  std::set<std::uint32_t> runs;
  for (const metrics::Finding& crash : crashes) runs.insert(crash.run);
  if (!crashes.empty())
    why.insert(why.begin(), fmt::format("nodes crashed in {} of {}. With seed {}, {}", runs.size(),
                                        format_count(outcome.runs, "run"), outcome.seed + crashes.front().run,
                                        crashes.front().text));
  return why;
}

namespace {

/// Compares new baseline runs with the old baseline. The result has no changes if the scenario is missing
/// there, or cannot be compared.
report::CheckResult against_old(const CheckedRuns& runs, const baseline::Baseline& old,
                                const CheckTerms& terms, double error) {
  const scenario::Scenario& scenario = runs.work().scenario;
  const metrics::Outcome& outcome = runs.outcome();
  report::CheckResult check = {.result = {scenario, outcome, verdict::evaluate(scenario, outcome)},
                               .against = terms.baseline};
  const auto block = old.find(scenario.name);
  if (block == old.end()) return check;
  std::vector<std::string> obstacles = mismatches(block->second, scenario);
  if (const std::string& time = block->second.time; !time.empty() && time != time_of(outcome))
    obstacles.push_back("it has " + time + " time");
  for (const std::string& why : obstacles) check.gaps.push_back("not compared with the old baseline: " + why);
  if (!obstacles.empty()) return check;
  CheckJob work = runs.work();
  work.before = block->second;
  compare_keys(*work.before, terms, work);
  check = evaluated_check(work, outcome, terms, {error, outcome.runs});
  // `gaps` lists what could not be compared, and advises updating the baseline, which the user is doing right
  // now.
  check.gaps.clear();
  return check;
}

std::string too_few_runs(std::uint64_t runs, std::uint64_t min, std::size_t scenarios) {
  return fmt::format(
      "a check{} needs a baseline of {} runs to pass, and this one has {}; measure with --repeat {}",
      scenarios == 1 ? "" : fmt::format(" of all {} scenarios", scenarios), min, runs,
      std::max<std::uint64_t>(min, regression::kFirstRuns));
}

/// Warns if a baseline will have too few runs for a later check to pass. Call it before the runs, which take
/// long for programs.
void warn_of_few_runs(const std::vector<CheckJob>& all, std::size_t scenarios, runner::Listener& listener) {
  const std::uint64_t min = regression::min_runs(
      regression::kFalseAlarm / static_cast<double>(scenarios * regression::kPartsOfProgram));
  const auto few = std::ranges::find_if(all, [min](const CheckJob& work) {
    return !work.scenario.programs.command.empty() && !work.adds_runs && work.runs < min;
  });
  if (few != all.end()) listener.notice("warning: " + too_few_runs(few->runs, min, scenarios));
}

/// Builds the baseline entry for one scenario. `scenarios` is the number of entries that the whole baseline
/// will have.
NewBaseline baseline_of(const CheckedRuns& runs, const baseline::Baseline& old, const CheckTerms& terms,
                        std::size_t scenarios) {
  NewBaseline completed = {.entry = entry_of_baseline(runs.work(), runs.outcome(), terms)};
  const regression::Samples& samples = completed.entry.samples;
  const double error = regression::kFalseAlarm /
                       static_cast<double>(scenarios * regression::parts_of_error(samples, runs.outcome()));
  report::CheckResult& check = completed.check.emplace(against_old(runs, old, terms, error));
  check.result.spent = runs.spent();
  check.reasons = why_no_baseline(check.result);
  check.verdict = check.reasons.empty() ? verdict::Verdict::pass : verdict::Verdict::inconclusive;
  check.visible_share = 0;
  if (const std::uint64_t min = regression::min_runs(error); samples.runs() < min)
    check.warnings.push_back(too_few_runs(samples.runs(), min, scenarios));
  if (samples.pace.empty() && samples.versions > 0)
    check.warnings.push_back(
        fmt::format("at least half of the {} are lost or late, so hearsay check will not compare the latency",
                    runs.outcome().programs ? "writes" : "versions"));
  return completed;
}

void report_estimate(const std::map<std::size_t, CheckedRuns>& begun, std::size_t scenarios,
                     runner::Listener& listener) {
  constexpr double kSecondsWorthReporting = 10;
  std::uint64_t all = 0;
  double seconds = 0;
  for (const auto& [i, runs] : begun) {
    all += runs.max_runs(scenarios);
    seconds += static_cast<double>(runs.spent()) / kSecond / runs.outcome().runs *
               (runs.max_runs(scenarios) - runs.outcome().runs);
  }
  if (seconds > kSecondsWorthReporting)
    listener.notice(
        fmt::format("the baseline gets {} runs; about {} are left", all, runner::in_words(seconds)));
}

}  // namespace

std::vector<NewBaseline> measure_baseline(runner::Runner& runner, const std::vector<CheckJob>& all,
                                          const baseline::Baseline& old, const CheckTerms& terms,
                                          runner::Listener& listener) {
  std::vector<NewBaseline> completed(all.size());
  std::map<std::size_t, CheckedRuns> begun;
  std::size_t scenarios = old.size();
  for (const CheckJob& work : all) scenarios += old.contains(work.scenario.name) ? 0 : 1;
  warn_of_few_runs(all, scenarios, listener);
  runner::WorkPlan plan(listener, all.size());
  for (std::size_t i = 0; i < all.size(); ++i) plan.expect(i, all[i].runs);
  StageRunner stage_runner(runner, runner, plan, all.size());
  const auto extend = [&](std::size_t i, CheckedRuns& runs, std::uint32_t total) {
    stage_runner.run({{i, &runs, {.newer = total}}});
    if (runs.thrown()) std::rethrow_exception(runs.thrown());
    return !runner.interrupted() && runs.runs(Side::newer) > 0;
  };
  for (std::size_t i = 0; i < all.size() && !runner.interrupted(); ++i) {
    try {
      CheckedRuns runs(all[i], terms);
      if (all[i].adds_runs && begun.empty()) plan.set_estimate(runner::EstimateKind::at_least);
      if (!extend(i, runs, all[i].runs)) continue;
      plan.set_estimate(runner::EstimateKind::about);
      // For the progress estimate, assume that the later scenarios get as many runs as this one.
      for (std::size_t later = i; later < all.size(); ++later)
        if (all[later].adds_runs) plan.expect(later, runs.max_runs(all.size()));
      begun.emplace(i, std::move(runs));
    } catch (...) {
      completed[i].thrown = std::current_exception();
      plan.finish(i);
    }
  }
  if (!runner.interrupted()) report_estimate(begun, all.size(), listener);
  for (; !begun.empty(); begun.erase(begun.begin())) {
    auto& [i, runs] = *begun.begin();
    try {
      if (const std::uint32_t max = runs.max_runs(all.size());
          max == runs.outcome().runs || extend(i, runs, max))
        completed[i] = baseline_of(runs, old, terms, scenarios);
    } catch (...) {
      completed[i].thrown = std::current_exception();
    }
  }
  return completed;
}

}  // namespace hearsay::compare
