#include "questions/check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "questions/check_sides.hpp"
#include "results/regression/amounts.hpp"
#include "results/regression/decide.hpp"
#include "results/regression/unpaired_test.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/verdict.hpp"
#include "runner/listening.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::questions {
namespace {

using baseline::Block;
using scenario::Scenario;
using verdict::Verdict;

/// Throws CannotRun if the two times differ. Computation takes no virtual time, so latencies would differ,
/// too.
void need_same_time(const std::string& before, const std::string& now) {
  if (before.empty() || now.empty() || before == now) return;
  throw CannotRun(fmt::format(
      "these runs in {} time cannot be compared with the earlier ones in {} time; measure both with --set "
      "nodes.time=real{}",
      now, before, now == "real" ? ", or use a machine that has virtual time" : ""));
}

/// Why an outcome must not become a baseline.
std::vector<std::string> unsound(const Scenario& scenario, const measure::Outcome& outcome) {
  const verdict::Judgement judgement = verdict::judge(scenario, outcome);
  std::vector<std::string> why = judgement.reasons;
  why.insert(why.end(), judgement.bugs.begin(), judgement.bugs.end());
  if (const std::string outsiders = verdict::interference(outcome); !outsiders.empty())
    why.push_back(outsiders);
  const auto learned = [](const measure::VersionRecord& version) { return version.learnings > 0; };
  if (scenario.publish.versions > 0 && std::ranges::none_of(outcome.versions, learned))
    why.emplace_back("no node learned anything");
  return why;
}

/// Tells the progress of a batch as a part of all runs.
class LaterBatch final : public runner::Forwarding<runner::Watch> {
 public:
  LaterBatch(runner::Watch& all, std::uint32_t earlier) : Forwarding(all), earlier_(earlier) {}

  void done(std::uint32_t runs) override { next_.done(earlier_ + runs); }

 private:
  std::uint32_t earlier_;
};

/// The runs of one scenario, and those of the older program if there is no baseline.
class CheckedRuns {
 public:
  CheckedRuns(runner::Runner& runner, Comparison work, const CheckTerms& terms, runner::Listener& listener)
      : runner_(runner), work_(std::move(work)), terms_(terms), listener_(listener) {}

  /// Makes the first runs. Each function that runs returns false if it is interrupted.
  bool begin() {
    if (work_.measure_older) {
      std::optional<Block> before = work_.measure_older();
      if (!before) return false;
      attach(*std::move(before), terms_, work_);
    }
    return extend_to(work_.runs);
  }

  bool extend_to(std::uint32_t runs) {
    const runner::Stopwatch stopwatch;
    if (work_.scenario.programs.command.empty())
      now_ = runner::run_merged(runner_, work_.scenario, runs, listener_, work_.scenario.name);
    else
      run_in_turns(runs);
    spent_ += stopwatch.passed();
    if (runner_.interrupted() || !now_) return false;
    if (older_) work_.before = block_of(work_, *older_, terms_);
    if (work_.before) need_same_time(work_.before->time, time_of(*now_));
    return true;
  }

  /// Each of so many `scenarios` gets an equal part of the budget. Runs in real time are too slow for that.
  std::uint32_t most_runs(std::size_t scenarios) const {
    const measure::Outcome& now = outcome();
    if (!work_.adds_runs || !now.programs) return now.runs;
    const std::uint64_t work = now.programs->work / now.runs * scenarios * (older_ ? 2 : 1);
    const auto of_baseline = static_cast<std::uint32_t>(work_.before ? work_.before->figures.runs() : 0);
    return std::max(
        {now.lag ? regression::kFirstRuns : regression::affordable_runs(work), now.runs, of_baseline});
  }

  std::size_t count_changes() const {
    return regression::parts_of_error(work_.before.value().figures, outcome());
  }

  report::Check judge(double error, std::size_t scenarios, bool is_cut_short = false) const {
    report::Check check = judged_check(work_, outcome(), terms_, error, most_runs(scenarios), is_cut_short);
    check.result.spent = spent_;
    return check;
  }

  /// Returns the runs of the next look, or 0 if the check has its verdict. A look ends with the baseline's
  /// seeds.
  std::uint32_t next_look(const report::Check& check, std::size_t scenarios) const {
    const std::uint32_t made = outcome().runs;
    const auto is_by_statistics = [](const regression::Change& each) {
      return each.is_worse() && each.evidence.loss == regression::Strength::significant;
    };
    const bool is_open =
        check.verdict == Verdict::fail
            ? older_ && made < regression::kFirstRuns &&
                  std::ranges::none_of(check.changes, is_by_statistics)  // The older program may fail alike.
            : std::ranges::any_of(check.changes, &regression::Change::wants_more_runs) ||
                  !check.result.judgement.missed_faults.empty();
    const auto seeds = static_cast<std::uint32_t>(work_.before.value().figures.runs());
    const std::uint32_t next = std::min({2 * made, most_runs(scenarios), made < seeds ? seeds : 2 * made});
    return is_open && next > made ? next : 0;
  }

  const measure::Outcome& outcome() const { return now_.value(); }

 private:
  /// Two programs take turns, seed by seed, so that changes in the machine's load affect both.
  void run_in_turns(std::uint32_t runs) {
    constexpr std::uint32_t kSeedsOfBatch = 512;  // Each run of a batch needs its own copy of the scenario.
    const std::uint32_t sides = work_.older ? 2 : 1;
    const std::uint32_t made = now_ ? now_->runs : 0;
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (run.thrown && !runner_.interrupted()) std::rethrow_exception(run.thrown);
      if (run.outcome) runner::merge_next((i + 1) % sides == 0 ? now_ : older_, *std::move(run.outcome));
      return true;
    };
    runner::Progress progress(listener_, std::nullopt, (runs - made) * sides, work_.scenario.name);
    for (std::uint32_t first = made; first < runs && !runner_.interrupted(); first += kSeedsOfBatch) {
      std::vector<Scenario> scenarios;
      for (std::uint32_t run = first; run < std::min(runs, first + kSeedsOfBatch); ++run) {
        if (work_.older) scenario::set_seed(scenarios.emplace_back(*work_.older), work_.scenario.seed + run);
        scenario::set_seed(scenarios.emplace_back(work_.scenario), work_.scenario.seed + run);
      }
      LaterBatch batch(progress, (first - made) * sides);
      runner_.run_each(scenarios, take, batch);
    }
  }

  runner::Runner& runner_;
  Comparison work_;
  const CheckTerms& terms_;
  runner::Listener& listener_;
  std::optional<measure::Outcome> now_;
  std::optional<measure::Outcome> older_;
  Duration spent_ = 0;
};

/// Returns whether the runs came to their end. If not, the scenario has no check.
bool try_running(Checked& checked, const std::function<bool()>& run) try {
  checked.check.reset();
  return run();
} catch (...) {
  checked.thrown = std::current_exception();
  return false;
}

/// A traffic storm makes each run many times as slow. So a scenario that shows one gets its further runs at
/// once. If it then fails, `failed` gets its check. Returns false if it is interrupted.
bool decide_storm(CheckedRuns& runs, std::size_t scenarios, std::optional<report::Check>& failed) {
  const auto is_storm = [](const regression::Change& each) {
    return (each.kind == regression::Kind::messages ||
            (each.kind == regression::Kind::count && each.figure->is_traffic)) &&
           (each.is_worse() || each.is_undecided()) && each.now > regression::kSeveralTimes * each.before;
  };
  for (;;) {
    report::Check check = runs.judge(
        regression::kFalseAlarm / static_cast<double>(runs.count_changes() * scenarios), scenarios);
    if (std::ranges::none_of(check.changes, is_storm)) return true;
    const std::uint32_t next = runs.next_look(check, scenarios);
    if (next == 0 && check.verdict == Verdict::fail) {
      check.gaps.emplace_back("later scenarios did not run, since so much traffic makes each run slow");
      failed = std::move(check);
    }
    if (next == 0 || !runs.extend_to(next)) return next == 0;
  }
}

}  // namespace

std::vector<Checked> check(runner::Runner& runner, const std::vector<Comparison>& all,
                           const CheckTerms& terms, runner::Listener& listener) {
  std::vector<Checked> checked(all.size());
  std::map<std::size_t, CheckedRuns> open;
  std::size_t changes = 0;
  bool has_failed = false;
  for (std::size_t i = 0; i < all.size() && !runner.interrupted(); ++i) {
    if (has_failed && all[i].scenario.run.first_runs) continue;
    CheckedRuns runs(runner, all[i], terms, listener);
    std::optional<report::Check> storm;
    if (!try_running(checked[i], [&] {
          return runs.begin() && (!all[i].scenario.run.first_runs || i + 1 == all.size() ||
                                  decide_storm(runs, all.size(), storm));
        }))
      continue;
    changes += runs.count_changes();
    has_failed |= storm.has_value();
    if (storm)
      checked[i].check = std::move(storm);
    else
      open.emplace(i, std::move(runs));
  }
  while (!open.empty()) {
    std::map<std::size_t, std::uint32_t> looks;
    for (const auto& [i, runs] : open) {
      const report::Check& check = checked[i].check.emplace(
          runs.judge(regression::kFalseAlarm / static_cast<double>(changes), all.size()));
      looks[i] = runs.next_look(check, all.size());
      has_failed |= looks[i] == 0 && check.verdict == Verdict::fail;
    }
    for (const auto& [i, next] : looks) {
      if (next > 0 && has_failed)
        checked[i].check =
            open.at(i).judge(regression::kFalseAlarm / static_cast<double>(changes), all.size(), true);
      if (next == 0 || has_failed ||
          !try_running(checked[i], [&runs = open.at(i), to = next] { return runs.extend_to(to); }))
        open.erase(i);
    }
  }
  return checked;
}

std::optional<NewBaseline> measure_baseline(runner::Runner& runner, const Comparison& work,
                                            const CheckTerms& terms, runner::Listener& listener,
                                            std::size_t scenarios) {
  CheckedRuns runs(runner, work, terms, listener);
  if (runner.interrupted() || !runs.begin()) return {};
  if (const std::uint32_t most = runs.most_runs(scenarios); most > work.runs && !runs.extend_to(most))
    return {};
  const measure::Outcome& outcome = runs.outcome();
  verdict::Judgement judgement = verdict::judge(work.scenario, outcome);
  std::erase_if(judgement.expectations,
                [](const verdict::Judged& each) { return each.severity == scenario::Severity::warn; });
  NewBaseline measured = {block_of(work, outcome, terms), unsound(work.scenario, outcome),
                          report::failing_expectations(judgement)};
  for (std::string& note : measured.notes)
    note.insert(0, "warning: this baseline fails its own expectation: ");
  if (measured.block.figures.pace.empty() && work.scenario.publish.versions > 0)
    measured.notes.emplace_back(
        "at least half of the versions are lost, so hearsay check will not compare the latency");
  return measured;
}

}  // namespace hearsay::questions
