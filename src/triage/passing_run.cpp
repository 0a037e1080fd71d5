#include "triage/passing_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>

#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "harness/follow_ups.hpp"
#include "triage/shrink.hpp"

namespace hearsay::triage {
namespace {

/// Whether `second` has each write of `first` at the same time. `second` may have further writes after those.
bool has_same_writes(const Schedule& first, const Schedule& second) {
  return std::ranges::mismatch(first.writes, second.writes, {}, &Schedule::Write::at, &Schedule::Write::at)
             .in1 == first.writes.end();
}

class MilderRuns {
 public:
  /// All referenced arguments must outlive this object.
  MilderRuns(runner::Runner& runner, const scenario::Scenario& failing, const metrics::Outcome& outcome,
             const verdict::Failure& failure, std::uint64_t work)
      : runner_(runner), failing_(failing), outcome_(outcome), failure_(failure), work_left_(work) {
    for (const testgen::TestStep& step : test_.steps)
      if (step.effect != scenario::Effect::settles) faults_.push_back(step.name);
    // Pin the length of a run of servers. Without its last step it would end sooner, and could miss a
    // failure.
    if (failing.programs.server) test_.length = std::max(test_.length.value_or(0), test_.steps_end());
  }

  std::optional<PassingRun> with_shorter_step(const std::vector<testgen::Threshold>& thresholds) {
    for (const testgen::Threshold& each : thresholds) {
      testgen::TestCase shorter = test_;
      const auto step = std::ranges::find(shorter.steps, each.step, &testgen::TestStep::name);
      if (each.of != testgen::Threshold::Category::length || !each.passes || step == shorter.steps.end() ||
          step->length() <= each.passes || work_left_ == 0)
        continue;
      step->set_length(*each.passes);
      if (std::optional<PassingRun> passing =
              run(shorter, fmt::format("in which the step {} lasts only {}", quote(each.step),
                                       format_duration(*each.passes))))
        return passing;
    }
    return {};
  }

  /// Tries removing each single step, starting with the last. It skips steps that had nothing to hit, since
  /// they cannot matter.
  std::optional<PassingRun> without_one_step() {
    for (auto name = faults_.rbegin(); name != faults_.rend() && work_left_ > 0; ++name) {
      const auto hits = std::ranges::find(outcome_.faults, *name, &metrics::FaultHits::name);
      if (hits != outcome_.faults.end() && hits->eligible == 0) continue;
      if (std::optional<PassingRun> passing = without({*name})) return passing;
    }
    return {};
  }

  std::optional<PassingRun> without_several_steps() {
    Names removed_steps(faults_.begin(), faults_.end());
    std::optional<PassingRun> best = without(removed_steps);
    for (std::size_t i = 0; best && i < faults_.size() && work_left_ > 0; ++i) {
      removed_steps.erase(faults_[i]);
      if (std::optional<PassingRun> passing = without(removed_steps))
        best = std::move(passing);
      else
        removed_steps.insert(faults_[i]);
    }
    return best;
  }

 private:
  using Names = std::set<std::string>;

  /// Runs the test case without the named steps, unless that set was tried before. The ends of rounds always
  /// stay, since the times of the writes depend on them.
  std::optional<PassingRun> without(const Names& removed_steps) {
    if (removed_steps.empty() || !tried_.insert(removed_steps).second) return {};
    testgen::TestCase fewer = test_;
    std::erase_if(fewer.steps,
                  [&](const testgen::TestStep& step) { return removed_steps.contains(step.name); });
    std::vector<std::string_view> names(faults_.begin(), faults_.end());
    std::erase_if(names, [&](std::string_view name) { return !removed_steps.contains(std::string(name)); });
    return run(fewer,
               names.size() == faults_.size()
                   ? "without any fault"
                   : fmt::format("without the step{} {}", names.size() > 1 ? "s" : "", listed(names, "and")));
  }

  std::optional<PassingRun> run(const testgen::TestCase& test, const std::string& change) {
    std::optional<scenario::Scenario> scenario = variant_of(failing_, test);
    if (!scenario || runner_.interrupted()) return {};
    const Schedule& schedule = outcome_.programs.value().run_log->schedule;
    scenario = harness::follow_ups::nearest_pass(*std::move(scenario), failure_.is_hang());
    scenario->plan.keeps_run_log = true;
    scenario->plan.follows = schedule;
    runner::RunWatcher watch;
    const runner::Runs runs = runner_.run({*scenario}, watch);
    const metrics::Outcome* const outcome = runner::outcome_unless_refused(runs);
    constexpr std::uint64_t kMinOfRun = 2'000;
    work_left_ -=
        std::min(work_left_, std::max(kMinOfRun, outcome == nullptr ? 0 : outcome->programs.value().work));
    if (outcome == nullptr || outcome->interrupted || !passes(*scenario, *outcome) ||
        !has_same_writes(schedule, outcome->programs.value().run_log->schedule))
      return {};
    return PassingRun{change, outcome->programs->run_log, outcome->duration};
  }

  /// Whether the run was fully evaluated and has no failure, not even a known one. If the report is about a
  /// warning, the run must not show that warning either.
  bool passes(const scenario::Scenario& scenario, const metrics::Outcome& outcome) const {
    const metrics::ProgramResult& run_result = outcome.programs.value();
    const std::string signature = failure_.signature();
    const auto is_same = [&](const metrics::Finding& each) {
      return signature.starts_with(checks::stem_of(each)) || checks::has_signature(each, signature);
    };
    const auto fails = [&](const verdict::Failure& each) {
      return !each.warns() || each.signature() == signature;
    };
    return !run_result.cut_short && run_result.unevaluated_steps == 0 &&
           !run_result.unevaluated.contains(failure_.finding.metric) &&
           std::ranges::none_of(run_result.findings, is_same) &&
           std::ranges::none_of(verdict::failures_of(scenario, outcome), fails);
  }

  runner::Runner& runner_;
  const scenario::Scenario& failing_;
  const metrics::Outcome& outcome_;
  const verdict::Failure& failure_;
  std::uint64_t work_left_;
  testgen::TestCase test_ = testgen::TestCase::of(failing_);
  std::vector<std::string> faults_;  // The names of the steps that may be removed.
  std::set<Names> tried_;
};

}  // namespace

std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const metrics::Outcome& outcome, const verdict::Failure& failure,
                                          const std::vector<testgen::Threshold>& thresholds,
                                          std::uint64_t work) {
  if (failure.finding.needs_a_fault == false) return {};
  MilderRuns runs(runner, failing, outcome, failure, work);
  std::optional<PassingRun> passing = runs.with_shorter_step(thresholds);
  if (!passing) passing = runs.without_one_step();
  return passing ? passing : runs.without_several_steps();
}

}  // namespace hearsay::triage
