#include "triage/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "harness/follow_ups.hpp"
#include "runner/load.hpp"
#include "runner/progress.hpp"
#include "triage/failure_timeline.hpp"
#include "triage/target.hpp"

namespace hearsay::triage {
namespace {

/// Runs the minimizer's candidates (smaller test cases) in parallel, and checks each for the target, the
/// failure being shrunk.
class Runs final : public testgen::Oracle, private runner::RunWatcher {
 public:
  /// All arguments except `target` must outlive this object.
  Runs(runner::Runner& runner, runner::Listener& listener, const scenario::Scenario& original,
       verdict::Failure target, const ShrinkPlan& plan)
      : runner_(runner), original_(original), target_(std::move(target)), plan_(plan), progress_(listener) {
    for (const std::string& signature : plan.hints.seen) limits_.seen[signature] = kMinPersistence;
    limits_.seen[limits_.wanted] = plan.hints.min_persistence;
  }

  /// Lets candidates end as soon as their cluster has converged. If `may_come_late`, it first checks that
  /// `test` still fails with such an early end, and otherwise keeps the full ending.
  void shorten_endings(const testgen::TestCase& test, bool may_come_late) {
    limits_.ending = scenario::RunEnding::brief;
    if (may_come_late && run({test}).front() != Result::fails) limits_.ending = scenario::RunEnding::full;
  }

  /// Each threshold has a value of some quantity, such as a fault's length, at which a candidate passed. That
  /// candidate may have ended too early to fail. Reruns it without the early end, and clears
  /// `Threshold::passes` unless that run passes too.
  void confirm(std::vector<testgen::Threshold>& thresholds) {
    if (std::exchange(limits_.ending, scenario::RunEnding::full) == scenario::RunEnding::full) return;
    std::vector<scenario::Scenario> scenarios;
    std::vector<std::pair<testgen::Threshold*, std::int64_t>> passes;
    for (testgen::Threshold& each : thresholds)
      if (each.passes) {
        scenarios.push_back(
            harness::follow_ups::candidate(variant_of(original_, each.passing.value()).value(), limits_));
        passes.emplace_back(&each, *std::exchange(each.passes, {}));
      }
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      ++count_;
      if (run.outcome && run.outcome->programs) spend(run.outcome->programs->work);
      if (const metrics::Outcome* const outcome = runner::outcome_unless_refused(run);
          outcome != nullptr && passes_in(scenarios[i], *outcome))
        passes[i].first->passes = passes[i].second;
      return !is_spent();
    };
    runner_.run_each(scenarios, take, *this);
  }

  void spend(std::uint64_t work) {
    work_ += work;
    if (plan_.notes != nullptr) plan_.notes->work += work;
  }

  std::optional<std::uint64_t> work_left() const {
    return plan_.max.transform([this](std::uint64_t max) { return max - std::min(max, work_); });
  }

  std::uint32_t count() const { return count_; }
  bool is_spent() const override {
    return runner_.interrupted() || (plan_.max && work_ >= *plan_.max && count_ > plan_.min_runs);
  }
  Version version() const override { return target_.finding.version; }

  void advanced(double share) override {
    if (plan_.advanced)
      plan_.advanced(plan_.max
                         ? std::max(share, static_cast<double>(work_) / static_cast<double>(*plan_.max + 1))
                         : share);
  }

  /// Returns the limits for the final, smallest run. For a server's hang, only the hanging node gets the full
  /// hang timeout, and the run ends at that hang.
  scenario::RunLimits limits_of_result() const {
    if (!target_.is_hang() || !original_.programs.server) return {};
    return {.has_short_hangs = !plan_.hints.computes_long,
            .confirms_hang_of = target_.finding.node,
            .ends_at_failure = true,
            .wanted = limits_.wanted};
  }

  /// Returns the target failure in the final run. Unlike candidates, that run tests which faults caused the
  /// failure, and this may change the finding's kind and signature.
  std::optional<verdict::Failure> same_in_result(const scenario::Scenario& scenario,
                                                 const metrics::Outcome& outcome) const {
    if (std::optional<verdict::Failure> same = same_in(scenario, outcome)) return same;
    for (const verdict::Failure& each : verdict::bugs_of(scenario, outcome))
      if (each.may_recover() && each.finding.has_new_kind &&
          checks::is_same_symptom(each.finding, target_.finding) && each.finding.mark == target_.finding.mark)
        return each;
    return {};
  }

  /// Records a run's new failures other than the signature `own`. If the run ended early, it skips those from
  /// which the cluster might still have recovered.
  void note_others(const testgen::TestCase& test, const std::vector<verdict::Failure>& bugs,
                   const std::string& own, bool has_ended_early) const {
    if (plan_.notes == nullptr) return;
    std::vector<OtherFailure>& others = plan_.notes->others;
    for (const verdict::Failure& bug : bugs)
      if (const std::string signature = bug.signature();
          bug.is_new() && signature != own && !(has_ended_early && bug.may_recover()) &&
          !std::ranges::contains(others, signature, &OtherFailure::signature))
        others.push_back({signature, test});
  }

  /// Returns the run's failure that is the same bug as the target, if there is one.
  std::optional<verdict::Failure> same_in(const scenario::Scenario& scenario,
                                          const metrics::Outcome& outcome) const {
    for (const verdict::Failure& each : verdict::bugs_of(scenario, outcome))
      if (each.signature() == limits_.wanted || (each.is_loss && target_.is_loss && target_.spec == nullptr))
        return each;

    return {};
  }

  std::vector<Result> run(const std::vector<testgen::TestCase>& tests) override {
    constexpr std::uint64_t kWorkOfStart = 300;  // The work charged for starting one node.
    constexpr std::uint64_t kWorkOfHang = 15'000;
    std::vector<scenario::Scenario> scenarios;
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < tests.size() && !is_spent(); ++i)
      if (std::optional<scenario::Scenario> valid = variant_of(original_, tests[i])) {
        scenarios.push_back(harness::follow_ups::candidate(*std::move(valid), limits_));
        indices.push_back(i);
      }
    std::vector<Result> results(tests.size(), Result::unknown);
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      progress_.say(fmt::format("shrinking, run {}: {}, {} and {}", ++count_,
                                format_count(scenarios[i].cluster.nodes, "node"),
                                format_count(scenarios[i].publish.versions,
                                             scenarios[i].programs.command.empty() ? "version" : "write"),
                                format_count(scenarios[i].faults.size(), "step")));
      // Null if the run was refused, for example because it needs real time.
      const metrics::Outcome* const outcome = runner::outcome_unless_refused(run);
      std::uint64_t work = kWorkOfStart * scenarios[i].cluster.nodes;
      if (outcome != nullptr) results[indices[i]] = evaluate(scenarios[i], *outcome);
      if (outcome != nullptr && outcome->programs) {
        const std::vector<verdict::Failure> bugs = verdict::bugs_of(scenarios[i], *outcome);
        note_others(tests[indices[i]], bugs, limits_.wanted, results[indices[i]] == Result::fails);
        for (const verdict::Failure& bug : bugs)
          if (plan_.notes != nullptr && results[indices[i]] != Result::fails)
            plan_.notes->without_target.insert(bug.signature());
        work += outcome->programs->work +
                (std::ranges::any_of(bugs, &verdict::Failure::is_hang) ? kWorkOfHang : 0);
      }
      spend(work);
      advanced(0);
      return results[indices[i]] != Result::fails && !is_spent();
    };
    runner_.run_each(scenarios, take, *this);
    for (auto [test, result] : std::views::zip(tests, results))
      if (result == Result::fails && is_too_small(test)) result = Result::unknown;
    return results;
  }

 private:
  /// Whether `test` fails merely because its cluster is too small: a fault-free cluster of its size shows the
  /// target failure, but one of the original size does not.
  bool is_too_small(const testgen::TestCase& test) {
    const NodeId all = original_.cluster.nodes;
    return test.nodes < all && !original_.faults.empty() && target_.may_recover() && !target_.is_loss &&
           fails_without_faults(test, test.nodes) && !fails_without_faults(test, all);
  }

  bool fails_without_faults(testgen::TestCase fault_free_test, NodeId nodes) {
    // The entry is false until the result is known, because `run` below calls this function again.
    const auto [answer, is_new] = fault_free_failures_.try_emplace(nodes, false);
    if (!is_new) return answer->second;
    fault_free_test.nodes = nodes;
    fault_free_test.length = std::max(fault_free_test.length.value_or(0), fault_free_test.steps_end());
    fault_free_test.steps.clear();
    const verdict::Failure target = target_;
    const bool fails = run({fault_free_test}).front() == Result::fails;
    target_ = target;
    return answer->second = fails;
  }

  /// Whether versions are lost for a different cause than in the target. All losses share one signature, but
  /// each cause gets different advice.
  bool has_another_cause(const verdict::Failure& same) const {
    return same.is_loss && target_.is_loss && target_.spec != nullptr &&
           same.finding.kind.name != target_.finding.kind.name;
  }

  Result evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
    if (const std::optional<verdict::Failure> same = same_in(scenario, outcome)) {
      if (has_another_cause(*same)) return Result::unknown;
      target_ = *same;
      return Result::fails;
    }
    return passes_in(scenario, outcome) ? Result::passes : Result::unknown;
  }

  /// Whether a run has evaluated the target's expectation, and shows neither the target nor a new bug.
  bool passes_in(const scenario::Scenario& scenario, const metrics::Outcome& outcome) const {
    const verdict::ScenarioResult evaluation = verdict::evaluate(scenario, outcome);
    const std::vector<verdict::Failure> bugs =
        verdict::bugs_among(verdict::failures_in(evaluation, scenario, outcome), scenario, outcome);
    const auto own = std::ranges::find(evaluation.expectations, target_.expectation.that,
                                       &verdict::ExpectationResult::that);
    const bool is_evaluated = own != evaluation.expectations.end() &&
                              own->verdict != verdict::Verdict::inconclusive &&
                              (!outcome.programs || outcome.programs->unevaluated_steps == 0);
    return is_evaluated && std::ranges::none_of(bugs, &verdict::Failure::is_new) &&
           !same_in(scenario, outcome);
  }

  runner::Runner& runner_;
  const scenario::Scenario& original_;
  verdict::Failure target_;
  const ShrinkPlan& plan_;
  scenario::RunLimits limits_ = {
      .has_short_hangs = plan_.hints.has_short_hangs || (target_.is_hang() && !plan_.hints.computes_long),
      .ends_at_failure = true,
      .wanted = target_.signature()};
  std::map<NodeId, bool> fault_free_failures_;  // By cluster size: whether the target occurs without faults.
  runner::ProgressLine progress_;
  std::uint32_t count_ = 1;  // The number of runs, including the original failing one.
  std::uint64_t work_ = 0;
};

/// Returns `test` without the steps that had nothing to hit, including those after the failure, provided that
/// it still fails. Even an idle step can shift the timing of a run, so a second attempt removes only the idle
/// steps at the end.
testgen::TestCase without_idle_steps(const testgen::TestCase& test, const metrics::Outcome& outcome,
                                     Runs& runs) {
  const auto is_idle = [&](const testgen::TestStep& step) {
    return std::ranges::find(outcome.faults, step.name, &metrics::FaultHits::name)->eligible == 0;
  };
  const auto fails = [&](const testgen::TestCase& fewer) {
    return fewer != test && runs.run({fewer}).front() == testgen::Oracle::Result::fails;
  };
  testgen::TestCase busy = test;
  std::erase_if(busy.steps, is_idle);
  if (fails(busy)) return busy;
  testgen::TestCase shorter = test;
  while (!shorter.steps.empty() && is_idle(shorter.steps.back())) shorter.steps.pop_back();
  return shorter != busy && fails(shorter) ? shorter : test;
}

/// Called if the cluster recovered in the final run of the shrunk scenario, which means that candidates were
/// counted as failing too soon. Returns how long the target failure must persist in the candidates of the
/// next attempt. `kNever` means the whole recovery period.
Duration longer_persistence(Duration before, const verdict::Failure& target,
                            const metrics::RecoveryWaits& waits) {
  const auto recovered = waits.recovered_after.find(checks::stem_of(target.finding));
  return recovered == waits.recovered_after.end()
             ? kNever
             : std::max(2 * before, min_persistence_after(recovered->second));
}

}  // namespace

std::optional<scenario::Scenario> variant_of(const scenario::Scenario& original,
                                             const testgen::TestCase& test) try {
  scenario::Scenario loaded = runner::load_text(test.toml(), original.file, {});
  loaded.programs.command = original.programs.command;
  // The log files belong to the user's original run, and must not be overwritten.
  loaded.programs.logs.clear();
  return loaded;
} catch (const InputError&) {
  return {};
}

std::optional<ShrinkResult> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                                   runner::Listener& listener, const ShrinkPlan& plan) {
  testgen::TestCase test = testgen::TestCase::of(scenario);
  const scenario::Scenario first = harness::follow_ups::original(variant_of(scenario, test).value());
  const metrics::Outcome outcome = plan.failed != nullptr ? *plan.failed : runner::run_once(runner, first);
  if (outcome.interrupted || (runner.interrupted() && !plan.undisturbed)) return {};
  const std::optional<verdict::Failure> target = target_of(first, outcome, plan.signature);
  if (!target || (!plan.signature.empty() && !checks::is_signature(plan.signature, target->signature())))
    return {};
  if (target->finding.needs_a_fault == false) {
    if (scenario.programs.server && !test.steps.empty())
      test.length = std::max(test.length.value_or(0), test.steps_end());
    test.steps.clear();
  }
  test.expectations = expectations_for(*target, first);
  Runs runs(runner, listener, scenario, *target, plan);
  if (scenario.programs.server) runs.shorten_endings(test, outcome.programs.value().waits.has_settled);
  testgen::MinimalTestCase minimal =
      testgen::minimize(without_idle_steps(test, outcome, runs), runs,
                        {scenario::has_background_traffic(first), plan.keeps_nodes,
                         outcome.programs.has_value(), first.programs.groups_differ, first.programs});
  const bool is_spent = runs.is_spent();
  runs.confirm(minimal.thresholds);
  ShrinkResult found = {.thresholds = std::move(minimal.thresholds), .steps = std::move(minimal.steps)};
  const bool is_interrupted = runner.interrupted();
  std::shared_ptr<void> undisturbed = plan.undisturbed ? plan.undisturbed() : nullptr;

  const auto extend_recovery_period = [&](testgen::TestCase extended) {
    if (plan.extended_recovery_period) extended.recovery_period = plan.extended_recovery_period;
    if (plan.extended_recovery_period) extended.budget.reset();
    return extended;
  };
  minimal.test = extend_recovery_period(minimal.test);
  const scenario::Scenario smallest =
      harness::follow_ups::smallest(variant_of(scenario, minimal.test).value(), runs.limits_of_result());
  FailureTimeline timeline;
  runner::WithSink watch(&timeline);
  const runner::Runs played =
      runner.run({.scenario = smallest, .with_events = true, .run = plan.run_smallest}, watch);
  if (runner.interrupted()) return {};
  undisturbed.reset();
  if (played.thrown) std::rethrow_exception(played.thrown);
  if (const auto& programs = played.outcome.value().programs) runs.spend(programs->work);
  const std::optional<verdict::Failure> failure = runs.same_in_result(smallest, played.outcome.value());
  // The smallest candidate was merely slow to recover. Shrink again, and make candidates wait longer.
  if (!failure && (plan.extended_recovery_period || scenario.programs.server) &&
      (plan.max != 0U || plan.min_runs > 0)) {
    ShrinkPlan extended = plan;
    extended.failed = &outcome;
    // If candidates already waited in full, the result is the unshrunk run.
    const bool gives_up = plan.hints.min_persistence == kNever;
    extended.max = gives_up ? 0 : runs.work_left();
    extended.min_runs = gives_up ? 0 : plan.min_runs - std::min(plan.min_runs, runs.count());
    extended.signature = target->signature();
    if (!gives_up)
      extended.hints.min_persistence =
          longer_persistence(plan.hints.min_persistence, *target, played.outcome->programs.value().waits);
    return shrink(runner,
                  variant_of(scenario, extend_recovery_period(testgen::TestCase::of(scenario))).value(),
                  listener, extended);
  }
  if (!failure) return {};
  found.toml = minimal.test.toml();
  found.timeline = timeline.of(smallest, *failure);
  found.runs = runs.count() + 1;
  found.may_shrink = is_spent;
  if (found.may_shrink)
    found.timeline.push_back(
        fmt::format("{}. `hearsay shrink` may find a smaller run.",
                    is_interrupted ? "Shrinking was interrupted" : "The budget ran out"));
  found.bugs = verdict::bugs_of(smallest, *played.outcome);
  runs.note_others(minimal.test, found.bugs, failure->signature(), false);
  found.test = std::move(minimal.test);
  found.failure = *failure;
  found.outcome = bare_copy_of(*played.outcome);
  return found;
}

}  // namespace hearsay::triage
