#include "search/search.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "search/coverage.hpp"
#include "search/list.hpp"
#include "search/suite/profile.hpp"
#include "search/test_text.hpp"
#include "testgen/generate.hpp"

namespace hearsay::search {
namespace {

/// The work limits of single runs grow after every `kRunsToGrow` runs.
constexpr std::uint64_t kRunsToGrow = 10;

bool has_not_formed(const TestResult& result) { return result.fails() && result.outcome.duration == 0; }

/// Whether the test has this knob, and has not pinned it to a value.
bool is_open(const testgen::Knob& knob, const testgen::TestCase& test) {
  return test.choice_of(knob) == nullptr && std::ranges::any_of(test.knobs(), [&](const testgen::Knob& own) {
           return own.name == knob.name && own.group == knob.group;
         });
}

}  // namespace

Search::Search(Tester& tester)
    : tester_(tester), plan_(tester.plan), catalog_(catalog_of(tester.program, tester.traffic)) {
  catalog_.rare_lines = tester.rare_lines;
  catalog_.detection = tester.detection;
  if (plan_.rounds != 0U) tester_.recorder.set_pairs(catalog_.pairs.size());
  want_faults_of(catalog_, tester_.recorder);
}

// ---- The budget.

std::uint64_t Search::usual_work() const { return tester_.program.profile().work; }

void Search::use_full_budget(std::uint64_t work_of_fixed_tests) {
  const std::uint64_t both = tester_.program.profile().work_with_fixed_tests;
  are_fixed_tests_done_ = true;
  enough_work_ = plan_.is_by_clock || plan_.rounds
                     ? std::numeric_limits<std::uint64_t>::max()
                     : std::max(enough_work_, both - std::min(both, work_of_fixed_tests));
}

bool Search::has_done_enough() const { return work_ >= enough_work_; }

/// A verdict needs all fixed tests. So until those are done, the search may use only the first third of the
/// time.
bool Search::is_out_of_time() {
  return tester_.runner.share_of_time() * (are_fixed_tests_done_ ? 1 : 3) >= 1;
}

bool Search::should_continue() {
  return rounds_done_ < max_rounds_ && !tester_.must_stop() && !has_done_enough() && !is_out_of_time() &&
         !tester_.runner.interrupted();
}

double Search::share_done(std::uint64_t work_of_fixed_tests, double share_of_fixed_tests) const {
  const TestProfile& profile = tester_.program.profile();
  if (plan_.is_by_clock) return tester_.runner.share_of_time();
  const double rows = static_cast<double>(work_of_fixed_tests) / share_of_fixed_tests;
  const auto rounds = static_cast<double>(rounds_done_);
  const double own = plan_.rounds ? static_cast<double>(max_rounds_) *
                                        std::max(static_cast<double>(work_) / std::max(rounds, 1.0),
                                                 static_cast<double>(profile.work_of_run))
                                  : std::max(static_cast<double>(usual_work()),
                                             static_cast<double>(profile.work_with_fixed_tests) - rows);
  return static_cast<double>(work_of_fixed_tests + work_) / std::max(rows + own, 1.0);
}

bool Search::skips() { return is_suspended_ || has_done_enough() || is_out_of_time(); }

// ---- Generating runs.

std::vector<Turn> Search::draw(std::size_t max) {
  std::vector<Turn> turns;
  is_suspended_ = false;
  if (max == 0 || !should_continue()) return turns;
  // Bounds the loop, since every run may have a combination of faults that an earlier failure excludes.
  constexpr std::uint64_t kMaxSkipped = 1'000;
  const std::uint64_t end =
      rounds_done_ + std::min<std::uint64_t>(max_rounds_ - rounds_done_, max + kMaxSkipped);
  for (std::uint64_t round = rounds_done_; turns.size() < max && round < end; ++round)
    if (Test test = build_test(round); is_affordable(test, round) && !tester_.leaves_out(test))
      turns.push_back({std::move(test), round});
  if (turns.empty()) rounds_done_ = max_rounds_;
  return turns;
}

/// The first `kFirstRuns` generated runs look only for failures, so they end as soon as the cluster has
/// converged, even if they have a new warning. Later runs continue in that case, which costs the whole
/// recovery period, and often a second run.
std::optional<scenario::RunEnding> Turn::ending() const {
  constexpr std::uint64_t kFirstRuns = 16;
  if (!round) return {};
  if (test.test.has_full_ending) return scenario::RunEnding::full;
  return round >= kFirstRuns ? scenario::RunEnding::brief_unless_new_finding : scenario::RunEnding::brief;
}

/// Returns the generated test with this index, with its work limit. A program that does much work even
/// without faults gets a higher limit. Early in the search, the limit of an ordinary run is capped at about
/// the budget of the whole default search, so that one run with runaway traffic cannot cost more.
Test Search::build_test(std::uint64_t round) const {
  Test test = generated_test(tester_.program, catalog_,
                             testgen::seed_of_run(plan_.seed, plan_.shard.value_or(Shard{}).piece(round)));
  tester_.pace.fit(test.test);
  if (!tester_.program.server())
    test.test.recovery_period = std::max(test.recovery_period(), tester_.confirmer.recovery_period());

  const std::uint64_t budget =
      testgen::turn_of(catalog_.scale, testgen::number_of_run(test.test.seed)).lap->budget;
  const std::uint64_t max = std::max(usual_work(), 8 * tester_.fault_free_work) *
                            (test.is_expensive_test ? 100 : 1 + round / kRunsToGrow);
  test.test.budget = budget == 0 ? std::min(max, tester_.budget_by_time(test))
                                 : (test.is_expensive_test ? 8 : 1) * budget + 2 * tester_.fault_free_work;
  return test;
}

/// Whether the budget allows this test. A very long one may cost a quarter of the default search's work, and
/// more as the search continues.
bool Search::is_affordable(const Test& test, std::uint64_t round) const {
  return !test.is_expensive_test ||
         tester_.work_per_second * test.size() / kUsualNodes <= usual_work() / 4 * (1 + round / kRunsToGrow);
}

// ---- Evaluating runs.

/// If a result changes how the next runs are generated, the remaining ones are discarded and generated again.
/// A run that was interrupted before its verdict is repeated when the shard resumes.
void Search::take(const Turn& turn, runner::Runs run) {
  const bool has_ended = run.thrown || (run.outcome && !run.outcome->interrupted);
  if (!has_ended || has_done_enough()) is_suspended_ = true;
  if (is_suspended_) return;
  rounds_done_ = turn.round.value() + 1;
  const TestProfile& profile = tester_.program.profile();
  work_ += std::clamp(run.outcome ? run.outcome->programs.value().work : usual_work(), profile.work_of_run,
                      usual_work() / profile.min_runs);
  const Duration recovery_period = tester_.confirmer.recovery_period();
  if (const std::optional<Confirmation> confirmed = result_of(turn, std::move(run));
      confirmed && !tester_.runner.interrupted())
    note(*confirmed);
  if (!tester_.program.server() && tester_.confirmer.recovery_period() != recovery_period)
    is_suspended_ = true;
  tester_.recorder.end_generated_run(rounds_done_, work_);
}

/// Returns the confirmed result of a generated run, or nothing if the run does not count. For example, a
/// correct cluster may fail to form while some of its nodes have yet to join.
std::optional<Confirmation> Search::result_of(const Turn& turn, runner::Runs run) {
  const Test& test = turn.test;
  try {
    if (run.thrown) std::rethrow_exception(run.thrown);
  } catch (const CannotRun& error) {
    if (can_start(test) && test.has_late_nodes()) return {};
    const record::CoverageItem warning = {record::CoverageItem::Category::warning,
                                          std::string(record::kCannotRun)};
    const std::string text = fmt::format("a run could not start ({}): {}", in_short(test), error.what());
    if (tester_.recorder.reproducer_of(warning) == nullptr)
      tester_.recorder.explain(warning, test, {.text = text});
    tester_.recorder.see(warning, text, false);
    tester_.recorder.facts().unevaluated = 1;
  }
  if (!run.outcome) return {};
  std::optional<Confirmation> confirmed = tester_.confirmer.confirm(
      test, TestResult(test, tester_.program, *std::move(run.outcome)), turn.ending());
  if (!confirmed) return {};
  const TestResult& result = confirmed->result;
  if (!test.has_late_nodes() || !has_not_formed(result) || result.is_severe()) return confirmed;
  can_start(test);
  return {};
}

/// Whether a cluster with the size and knob values of `refused`, which did not start, starts without faults.
/// If not, the search cannot test such a cluster, and is marked as having no verdict.
bool Search::can_start(const Test& refused) {
  Test fault_free_test = fixed_tests(tester_.program, plan_.seed).front();
  std::vector<std::string> changes;
  std::vector<std::string> suggestions;
  if (std::exchange(fault_free_test.test.nodes, refused.test.nodes) != refused.test.nodes) {
    changes.push_back(format_count(refused.test.nodes, "node"));
    suggestions.emplace_back(R"(set "nodes" in [cluster], or give --nodes)");
  }
  for (const testgen::Knob& knob : refused.test.knobs()) {
    const scenario::Node* const choice = refused.test.choice_of(knob);
    if (choice == nullptr || !is_open(knob, fault_free_test.test) ||
        scenario::describe(*choice) == scenario::describe(knob.choices.front()))
      continue;
    fault_free_test.test.pin(knob, *choice);
    changes.push_back(fmt::format("{} = {}", knob.name, scenario::describe(*choice)));
    suggestions.push_back(fmt::format("take that value out of the knob {}", quote(knob.name)));
  }
  if (changes.empty()) return true;

  const std::string cluster = fmt::format("{}", fmt::join(changes, " and "));
  if (const auto known = starts_.find(cluster); known != starts_.end()) return known->second;
  fault_free_test.test.budget = tester_.budget_by_time(fault_free_test);
  const std::optional<Confirmation> run =
      Confirmer(tester_.runner, tester_.program, runner::nobody(), false).test(fault_free_test);
  if (tester_.runner.interrupted()) return true;
  const bool starts = run && !has_not_formed(run->result);
  if (!starts)
    tester_.recorder.leave_undecided(std::string(record::kGenerated),
                                     fmt::format("no cluster starts with {}, even without faults; {}",
                                                 cluster, fmt::join(suggestions, ", or ")));
  return starts_[cluster] = starts;
}

/// Records a generated run. A run with only known failures has passed, provided that enough nodes were left
/// to evaluate. A run with neither a verdict nor a bug does not count as having tested anything.
void Search::note(const Confirmation& run) {
  const Test& test = run.test;
  const TestResult& result = run.result;
  record::RunCounts& counts = tester_.recorder.facts();
  const bool has_failed = tester_.note_bugs(run);
  if (!has_failed && !result.fails() && result.has_evaluated_a_cluster()) {
    counts.reach = reach_of(run);
    note_survival(run.result, tester_.recorder.facts());
    tester_.warn(run);
  } else if (!has_failed) {
    if (const std::string& why = result.run_result().description_error; !why.empty())
      tester_.recorder.leave_undecided(std::string(record::kGenerated),
                                       fmt::format("a run ({}) has no verdict: {}", in_short(test), why));
    counts.unevaluated = result.fails() || !test.may_not_apply || result.is_missing_verdict() ||
                                 result.run_result().too_many_nodes_crashed
                             ? 1
                             : 0;
  }
  if (counts.reach || !counts.bugs.empty()) note_coverage(test, result, plan_, tester_.recorder);
}

}  // namespace hearsay::search
