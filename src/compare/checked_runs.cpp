#include "compare/checked_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "compare/check_sides.hpp"
#include "regression/alarms.hpp"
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

/// Whether more runs may still reveal a regression or a fix, or hit a fault that has not hit yet.
bool wants_more_runs(const report::CheckResult& check) {
  return std::ranges::any_of(check.changes, &regression::Change::wants_more_runs) ||
         std::ranges::any_of(check.changes, &regression::Change::may_be_fixed) ||
         !check.result.evaluation.missed_faults.empty();
}

}  // namespace

CheckedRuns::CheckedRuns(CheckJob work, const CheckTerms& terms) : work_(std::move(work)), terms_(&terms) {
  if (!work_.older_keys) return;
  baseline::BaselineEntry older = {
      .program = terms.program, .world = "", .commit = "", .keys = *work_.older_keys};
  compare_keys(older, terms, work_);
}

// ---- The stages.

Stage CheckedRuns::stage_with(std::uint32_t runs) const {
  return {work_.older ? std::max(runs, this->runs(Side::older)) : 0, runs};
}

Stage CheckedRuns::first_stage() const {
  if (work_.scenario.programs.command.empty()) return stage_with(work_.runs);
  return stage_with(std::min(work_.runs, work_.against ? 1U : 2U));
}

std::optional<Stage> CheckedRuns::next_stage(const report::CheckResult& check, std::size_t scenarios,
                                             bool builds_differ) const {
  const std::uint32_t done = runs(Side::newer);
  if (older_may_fail_alike(check))
    return Stage{
        has_storm() ? regression::kFirstRuns : std::min(2 * runs(Side::older), regression::kFirstRuns), done};
  if (has_storm() || (check.verdict == verdict::Verdict::fail && work_.adds_runs)) return {};

  const bool is_settled =
      work_.stops_early && pairs_agree(check) && check.reasons.empty() && !is_missing_metric(check);
  const std::uint32_t planned = is_settled ? std::min(work_.runs, builds_differ ? 2U : 1U) : work_.runs;
  // Two builds grow in small steps, so that a proof or a time limit wastes few runs.
  if (done < planned)
    return stage_with(
        work_.against && !is_in_real_time() ? std::min(regression::runs_after_hint(done), planned) : planned);
  if (work_.is_alone() || !wants_more_runs(check)) return {};

  // A stage ends at the number of old runs, so that both sides are compared once with exactly the same seeds.
  const auto seeds = static_cast<std::uint32_t>(work_.before.value().samples.runs());
  const std::uint32_t wanted = work_.stops_early ? regression::runs_after_hint(done) : 2 * done;
  const std::uint32_t next = std::min({wanted, max_runs(scenarios), done < seeds ? seeds : wanted});
  return next > done ? std::optional(stage_with(next)) : std::nullopt;
}

std::uint32_t CheckedRuns::max_runs(std::size_t scenarios) const {
  const metrics::Outcome& now = outcome();
  if (!work_.adds_runs || !now.programs) return now.runs;
  const std::uint64_t work = now.programs->work / now.runs * scenarios * (work_.older ? 2 : 1);
  const auto of_baseline = static_cast<std::uint32_t>(work_.before ? work_.before->samples.runs() : 0);
  return std::max(
      {now.lag ? regression::kFirstRuns : regression::affordable_runs(work), now.runs, of_baseline});
}

bool CheckedRuns::pairs_agree(const report::CheckResult& check) const {
  return work_.older && sends_the_same_ &&
         std::ranges::none_of(check.changes,
                              [](const regression::Change& each) { return each.statistics.worse_pairs > 0; });
}

bool CheckedRuns::older_may_fail_alike(const report::CheckResult& check) const {
  const auto is_by_statistics = [](const regression::Change& each) {
    return each.is_worse() && each.statistics.loss == regression::Strength::significant;
  };
  return check.verdict == verdict::Verdict::fail && work_.older && work_.adds_runs &&
         runs(Side::older) < regression::kFirstRuns && std::ranges::none_of(check.changes, is_by_statistics);
}

/// Whether some metric was measured in every old run, and in no new one.
bool CheckedRuns::is_missing_metric(const report::CheckResult& check) const {
  const auto& rows = work_.before.value().samples.named;
  return std::ranges::any_of(check.changes, [&](const regression::Change& each) {
    return each.reason == regression::Reason::no_value_now && rows.contains(each.name) &&
           !std::ranges::contains(rows.at(each.name), regression::kNotEvaluated);
  });
}

bool CheckedRuns::has_storm() const { return now_ && checks::storm_in(*now_) != nullptr; }

std::uint32_t CheckedRuns::runs(Side side) const {
  const std::optional<metrics::Outcome>& merged = side == Side::older ? older_ : now_;
  return merged ? merged->runs : 0;
}

// ---- Adding runs.

scenario::Scenario CheckedRuns::scenario_of(Side side) const {
  if (side == Side::older) return work_.older.value();
  scenario::Scenario scenario = work_.scenario;
  if (scenario.programs.command.empty()) return scenario;
  scenario.plan.has_baseline = work_.before || work_.older;
  if (!work_.before || !regression::has_same_load(work_.before->keys, work_.keys)) return scenario;
  const regression::Samples& before = work_.before->samples;
  scenario.plan.traffic_limit = regression::traffic_limit(before, work_.scenario);
  std::set<std::string> news = lasting_;
  std::erase_if(news, [&](const std::string& stem) { return may_have_stem(before, stem); });
  if (!news.empty()) scenario.plan.short_wait = {std::move(news), regression::short_wait(before)};
  return scenario;
}

bool CheckedRuns::add(Side side, runner::Runs run) {
  spent_ += run.spent;
  if (run.thrown) take_error(side, run.thrown);
  if (!run.outcome || run.outcome->interrupted) return false;

  std::optional<metrics::MessageOutline> outline = std::exchange(run.outcome->outline, {});
  const std::uint32_t number = runs(side);
  if (side == Side::older) {
    if (sends_the_same_) outlines_.push_back(std::move(outline));
  } else {
    const auto* const old =
        number < outlines_.size() && outlines_[number] ? &outlines_[number].value() : nullptr;
    sends_the_same_ = old != nullptr && outline && outline->matches(*old);
    if (!sends_the_same_) outlines_.clear();
    note_lasting_findings(*run.outcome);
  }

  const bool is_storm = checks::storm_in(*run.outcome) != nullptr;
  try {
    if (side == Side::newer && work_.before) need_same_time(work_.before->time, time_of(*run.outcome));
    runner::merge_next(side == Side::older ? older_ : now_, *std::move(run.outcome));
  } catch (...) {
    thrown_ = std::current_exception();
  }
  return !is_storm && !thrown_;
}

/// If the cluster of the older build does not start, the newer build is evaluated alone.
void CheckedRuns::take_error(Side side, const std::exception_ptr& thrown) {
  thrown_ = thrown;
  if (side == Side::newer) return;
  try {
    std::rethrow_exception(thrown);
  } catch (const ClusterDoesNotStart& error) {
    thrown_ = nullptr;
    older_.reset();
    work_.leave_alone(error.what());
  } catch (const CannotRun& error) {
    thrown_ = std::make_exception_ptr(CannotRun(fmt::format("the older build cannot run: {}", error.what())));
  } catch (...) {
    thrown_ = std::current_exception();
  }
}

void CheckedRuns::set_merged(Side side, metrics::Outcome all, Duration spent) {
  (side == Side::older ? older_ : now_) = std::move(all);
  spent_ += spent;
}

void CheckedRuns::set_old_results(baseline::BaselineEntry before) {
  attach(std::move(before), *terms_, work_);
}

void CheckedRuns::note_older_runs() {
  if (!older_ || (work_.before && work_.before->samples.runs() == older_->runs)) return;
  work_.before = entry_of_baseline(work_, *older_, *terms_);
  // A run is ended as a traffic storm at a multiple of the busiest old run. That limit may have risen, so the
  // newer runs must be repeated.
  if (has_storm() && older_->runs >= regression::kFirstRuns) now_.reset();
}

void CheckedRuns::note_lasting_findings(const metrics::Outcome& run) {
  const metrics::ProgramResult& run_result = run.programs.value();
  if (!work_.before || run.lag || run_result.stats_of(checks::kShortenedWait)) return;
  for (const metrics::Finding& finding : run_result.findings)
    if (const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
        metric != nullptr && metric->may_recover)
      lasting_.insert(checks::stem_of(finding));
}

}  // namespace hearsay::compare
