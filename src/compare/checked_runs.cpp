#include "compare/checked_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>

#include "base/errors.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "compare/check_sides.hpp"
#include "regression/alarms.hpp"
#include "regression/amounts.hpp"
#include "regression/unpaired_test.hpp"
#include "runner/ordered_pool.hpp"

namespace hearsay::compare {
namespace {

/// Throws `CannotRun` if one side ran in virtual time and the other in real time. Their latencies are not
/// comparable, since computation takes no virtual time.
void need_same_time(const std::string& before, const std::string& now) {
  if (before.empty() || now.empty() || before == now) return;
  throw CannotRun(fmt::format(
      "these runs in {} time cannot be compared with the earlier ones in {} time; measure both with --set "
      "nodes.time=real{}",
      now, before, now == "real" ? ", or use a machine that has virtual time" : ""));
}

/// Whether the baseline may have a finding whose signature begins with `stem`. The baseline's runs waited the
/// full recovery period for their findings, so the new runs must do the same for such a finding.
bool may_have_stem(const regression::Samples& before, const std::string& stem) {
  return !before.findings || std::ranges::any_of(*before.findings, [&](const auto& each) {
    return each.first.starts_with(stem);
  });
}

/// Whether the mean of the new runs is several times the maximum of the old ones.
bool has_multiplied(const regression::Samples::PerRun& before, const regression::Samples::PerRun& now) {
  if (before.empty() || now.empty() || std::ranges::contains(now, regression::kNotEvaluated)) return false;
  return std::ranges::fold_left(now, std::uint64_t{0}, std::plus()) / now.size() / regression::kSeveralTimes >
         std::ranges::max(before);
}

}  // namespace

CheckedRuns::CheckedRuns(runner::Runner& runner, runner::Runner& of_older, const std::vector<CheckJob>& all,
                         std::size_t index, const CheckTerms& terms, runner::WorkPlan& plan)
    : runner_(runner),
      of_older_(of_older),
      work_(all[index]),
      title_(title_of_job(all, index)),
      terms_(terms),
      plan_(plan),
      part_(index) {
  if (!work_.older_keys) return;
  baseline::BaselineEntry older = {
      .program = terms.program, .world = "", .commit = "", .keys = *work_.older_keys};
  compare_keys(older, terms, work_);
}

bool CheckedRuns::begin() {
  if (work_.measure_older) {
    std::optional<baseline::BaselineEntry> before = work_.measure_older();
    if (!before) return false;
    attach(*std::move(before), terms_, work_);
  }
  return extend_to(work_.runs);
}

void CheckedRuns::run_pilot(std::uint32_t runs, const LastingFindings& lasting) {
  borrowed_ = &lasting;
  extend_to(runs);
  borrowed_ = nullptr;
}

void CheckedRuns::run_single(const LastingFindings& lasting) {
  if (older_runs() > 0) budget_ = 10 * older_work() / older_runs();
  run_pilot(1, lasting);
}

bool CheckedRuns::extend_to(std::uint32_t runs) {
  const runner::Stopwatch stopwatch;
  if (!work_.scenario.programs.command.empty()) {
    run_programs(runs);
  } else {
    const auto run_model = [&](const scenario::Scenario& scenario, CompletedRuns& completed) {
      runner::Progress progress(plan_, part_, runs, title_);
      if (auto all = runner::run_merged(runner_, scenario, runs, progress)) completed.merged = std::move(all);
    };
    if (work_.older) run_model(*work_.older, older_);
    note_older_runs();
    run_model(work_.scenario, now_);
  }
  spent_ += stopwatch.passed();
  if (has_both_sides()) need_same_time(work_.before->time, time_of(outcome()));
  return !runner_.interrupted() && now_.merged;
}

void CheckedRuns::run_next_stage(const report::CheckResult& check, std::size_t scenarios, std::uint32_t min) {
  if (!older_may_fail_alike(check)) {
    extend_to(std::max(next_stage(check, scenarios), min));
    return;
  }
  run_older(regression::kFirstRuns);
  // A newer run is ended as a traffic storm at a multiple of the busiest old run's traffic. The additional
  // old runs may have raised that limit, so repeat the newer runs.
  if (has_storm() && !runner_.interrupted()) extend_to(std::exchange(now_, {}).runs());
}

void CheckedRuns::add_older(std::vector<runner::Runs> runs) {
  for (runner::Runs& run : runs) {
    spent_ += run.spent;
    if (!add_run(older_, std::move(run))) break;
  }
  note_older_runs();
}

void CheckedRuns::note_older_runs() {
  if (older_.merged && (!work_.before || work_.before->samples.runs() != older_.runs()))
    work_.before = entry_of_baseline(work_, *older_.merged, terms_);
}

std::uint32_t CheckedRuns::equal_traces() const {
  std::uint32_t equal = 0;
  for (const auto& [was, is] : std::views::zip(older_.traces, now_.traces)) equal += was && was == is ? 1 : 0;
  return equal;
}

bool CheckedRuns::has_become_costly() const {
  if (!outcome().programs) return false;
  const regression::Samples& before = work_.before.value().samples;
  const regression::Samples now = regression::samples_of(work_.scenario, outcome());
  return has_multiplied(before.sent, now.sent) || std::ranges::any_of(now.named, [&](const auto& each) {
           const checks::MetricSpec* const metric = checks::metric_named(each.first);
           return metric != nullptr && metric->is_traffic && before.named.contains(each.first) &&
                  has_multiplied(before.named.at(each.first), each.second);
         });
}

bool CheckedRuns::has_storm() const { return now_.merged && checks::storm_in(outcome()) != nullptr; }

void CheckedRuns::run_older(std::uint32_t runs) { run_in_turns({{work_.older.value(), &older_}}, runs); }

/// In virtual time, the older build runs first, since its traffic determines how much a newer run may send
/// before it is ended. In real time, the two builds alternate, so that changes in the machine's load affect
/// both.
void CheckedRuns::run_programs(std::uint32_t runs) {
  if (!work_.older) return run_newer(runs);
  run_older(1);
  if (!older_.merged) return;
  if (older_.merged->lag) return run_in_turns({{*work_.older, &older_}, {work_.scenario, &now_}}, runs);
  run_older(borrowed_ != nullptr ? runs : std::max({runs, work_.runs, older_runs_of_equal_cost(runs)}));
  run_newer(runs);
}

/// Returns how many old runs cost as much as `runs` new ones. If the newer build has become expensive, old
/// runs are the cheaper evidence.
std::uint32_t CheckedRuns::older_runs_of_equal_cost(std::uint32_t runs) const {
  if (!work_.stops_early || !now_.merged) return 0;
  const std::uint64_t times =
      outcome().programs.value().work / now_.runs() / (older_work() / older_runs() + 1);
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(times * runs, regression::kFirstRuns));
}

/// Brings the newer side up to `runs`. Two runs with the full recovery period come first. If a new finding
/// outlasts that period (see `LastingFindings`), later runs wait less for it. The runs of `run_pilot` may
/// have waited less because of another scenario's findings, so a scenario that continues after them still
/// needs those two runs.
void CheckedRuns::run_newer(std::uint32_t runs) {
  if (borrowed_ != nullptr) return run_with_limits(runs, *borrowed_);
  const std::uint32_t completed = now_.runs();
  const bool needs_proof = completed == 0 || (lasting_.empty() && has_shortened_runs());
  if (needs_proof && work_.before && work_.scenario.programs.server)
    run_with_limits(std::min(runs, completed + 2), {});
  if (!has_storm()) run_with_limits(runs, lasting_);
}

bool CheckedRuns::has_shortened_runs() const {
  return now_.merged &&
         std::ranges::any_of(outcome().programs.value().stats, [](const metrics::StatsByMetric& run) {
           return run.contains(checks::kShortenedWait);
         });
}

void CheckedRuns::run_with_limits(std::uint32_t runs, const LastingFindings& lasting) {
  Side newer = {scenario_to_check(work_, lasting), &now_};
  if (!newer.scenario.clients.budget) newer.scenario.clients.budget = budget_;
  bool continues = true;
  for (runner::Runs& run : std::exchange(supplied_, {})) {
    spent_ += run.spent;
    continues = add_run(now_, std::move(run));
  }
  if (continues && now_.runs() < runs) run_in_turns({newer}, runs);
  note_lasting_findings();
}

/// Merges a run into `completed`, and returns whether further runs may follow.
bool CheckedRuns::add_run(CompletedRuns& completed, runner::Runs run) {
  try {
    if (run.thrown && !runner_.interrupted()) std::rethrow_exception(run.thrown);
  } catch (const CannotRun& error) {
    if (&completed == &older_) throw CannotRun(fmt::format("the older build cannot run: {}", error.what()));
    throw;
  }
  if (!run.outcome || run.outcome->interrupted) return false;
  const bool is_storm = checks::storm_in(*run.outcome) != nullptr;
  completed.traces.push_back(run.outcome->trace_digest);
  runner::merge_next(completed.merged, *std::move(run.outcome));
  return !is_storm;
}

void CheckedRuns::note_lasting_findings() {
  if (!has_both_sides() || outcome().lag) return;
  const metrics::ProgramResult& run_result = outcome().programs.value();
  for (const metrics::Finding& finding : run_result.findings)
    if (const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
        metric != nullptr && metric->may_recover &&
        !run_result.stats.at(finding.run).contains(checks::kShortenedWait) &&
        !may_have_stem(work_.before->samples, checks::stem_of(finding)))
      lasting_.insert(checks::stem_of(finding));
}

void CheckedRuns::run_in_turns(const std::vector<Side>& sides, std::uint32_t runs) {
  // Limits memory, since each run of a batch needs a copy of the scenario.
  constexpr std::size_t kRunsOfBatch = 512;
  const auto completed = [](const Side& side) { return side.completed->runs(); };
  std::uint32_t left = 0;
  for (const Side& side : sides) left += runs - std::min(runs, completed(side));
  runner::Progress progress(plan_, part_, left, title_);
  bool continues = true;
  std::uint32_t next = completed(sides.back());
  for (std::uint32_t done = 0; done < left && continues && !runner_.interrupted();) {
    std::vector<scenario::Scenario> scenarios;
    std::vector<const Side*> owners;
    for (; next < runs && owners.size() < kRunsOfBatch; ++next)
      for (const Side& side : sides) {
        if (next < completed(side)) continue;
        scenario::set_seed(scenarios.emplace_back(side.scenario), work_.scenario.seed + next);
        owners.push_back(&side);
      }
    const auto take = [&](std::size_t i, runner::Runs run) {
      return continues = continues && add_run(*owners[i]->completed, std::move(run));
    };
    runner::LaterBatch batch(progress, done);
    (sides.back().completed == &older_ ? of_older_ : runner_).run_each(scenarios, take, batch);
    done += static_cast<std::uint32_t>(owners.size());
  }
  note_older_runs();
}

std::uint32_t CheckedRuns::max_runs(std::size_t scenarios) const {
  const metrics::Outcome& now = outcome();
  if (!work_.adds_runs || !now.programs) return now.runs;
  const std::uint64_t work = now.programs->work / now.runs * scenarios * (work_.older ? 2 : 1);
  const auto of_baseline = static_cast<std::uint32_t>(work_.before ? work_.before->samples.runs() : 0);
  return std::max(
      {now.lag ? regression::kFirstRuns : regression::affordable_runs(work), now.runs, of_baseline});
}

bool CheckedRuns::older_may_fail_alike(const report::CheckResult& check) const {
  const auto is_by_statistics = [](const regression::Change& each) {
    return each.is_worse() && each.statistics.loss == regression::Strength::significant;
  };
  return check.verdict == verdict::Verdict::fail && work_.older && work_.adds_runs &&
         older_.runs() < regression::kFirstRuns && std::ranges::none_of(check.changes, is_by_statistics);
}

/// Whether some metric was measured in every old run, and in no new one.
bool CheckedRuns::is_missing_metric(const report::CheckResult& check) const {
  const auto& rows = work_.before.value().samples.named;
  return std::ranges::any_of(check.changes, [&](const regression::Change& each) {
    return each.reason == regression::Reason::no_value_now && rows.contains(each.name) &&
           !std::ranges::contains(rows.at(each.name), regression::kNotEvaluated);
  });
}

/// A stage (one batch of runs) that would take the newer side beyond the baseline's number of runs ends at
/// that number, so that both sides are compared once with exactly the same seeds.
std::uint32_t CheckedRuns::next_stage(const report::CheckResult& check, std::size_t scenarios) const {
  const std::uint32_t completed = outcome().runs;
  if (needs_first_runs() && !work_.stops_early) return work_.runs;
  if (check.verdict == verdict::Verdict::fail) return older_may_fail_alike(check) ? completed : 0;
  if (needs_first_runs() && (is_suspect_ || outcome().lag || is_missing_metric(check))) return work_.runs;
  const bool is_open = looks_worse(check) ||
                       std::ranges::any_of(check.changes, &regression::Change::may_be_fixed) ||
                       (needs_first_runs() && (completed < pilot_runs(work_) || !check.reasons.empty()));
  const auto seeds = static_cast<std::uint32_t>(work_.before.value().samples.runs());
  const std::uint32_t wanted = work_.stops_early ? regression::runs_after_hint(completed) : 2 * completed;
  const std::uint32_t next = std::min({wanted, max_runs(scenarios), completed < seeds ? seeds : wanted});
  return is_open && next > completed ? next : 0;
}

scenario::Scenario scenario_to_check(const CheckJob& work, const LastingFindings& lasting) {
  scenario::Scenario scenario = work.scenario;
  scenario.plan.has_baseline = work.before || work.older;
  if (!work.before || !regression::has_same_load(work.before->keys, work.keys)) return scenario;
  const regression::Samples& before = work.before->samples;
  scenario.plan.traffic_limit = regression::traffic_limit(before, work.scenario);
  LastingFindings news = lasting;
  std::erase_if(news, [&](const std::string& stem) { return may_have_stem(before, stem); });
  if (!news.empty()) scenario.plan.short_wait = {std::move(news), regression::short_wait(before)};
  return scenario;
}

std::string title_of_job(const std::vector<CheckJob>& all, std::size_t index) {
  return all[index].scenario.name + (all.size() > 1 ? fmt::format(" ({} of {})", index + 1, all.size()) : "");
}

std::uint32_t pilot_runs(const CheckJob& work) {
  return work.stops_early ? regression::few_runs(work.runs)
                          : std::min(work.runs, std::max(work.runs / 8, 2U));
}

void expect_first_runs(const std::vector<CheckJob>& all, runner::WorkPlan& plan) {
  for (std::size_t i = 0; i < all.size(); ++i)
    plan.expect(
        i, std::uint64_t{all[i].stops_early ? pilot_runs(all[i]) : all[i].runs} * (all[i].older ? 2 : 1));
}

bool looks_worse(const report::CheckResult& check) {
  return std::ranges::any_of(check.changes, &regression::Change::wants_more_runs) ||
         !check.result.evaluation.missed_faults.empty();
}

}  // namespace hearsay::compare
