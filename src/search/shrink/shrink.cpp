#include "search/shrink/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "programs/checks/flaws.hpp"
#include "questions/story.hpp"
#include "runner/load.hpp"
#include "runner/progress.hpp"
#include "search/shrink/target.hpp"

namespace hearsay::questions {
namespace {

bool is_hang(const verdict::Failure& failure) { return failure.finding.flaw.kind == checks::kHang.kind; }

/// A run that only looks for one failure. If the result is checked later with all patience, the run need not
/// wait out its quiet time.
scenario::Scenario hurried(scenario::Scenario scenario, const ShrinkPlan& plan) {
  scenario.programs.haste = {.trusts_causes = true,
                             .has_short_hangs = plan.is_of_hang,
                             .ends_once_settled = plan.ends_once_settled && scenario.programs.server,
                             .ends_at_failure = !plan.signature.empty(),
                             .wanted = plan.signature};
  if (plan.patience) scenario.programs.haste.seen = {plan.signature};
  return scenario;
}

/// Runs the test cases of the minimizer, several at the same time.
class Runs final : public search::Oracle {
 public:
  Runs(runner::Runner& runner, runner::Listener& listener, const scenario::Scenario& original,
       verdict::Failure target, const ShrinkPlan& plan)
      : runner_(runner), original_(original), target_(std::move(target)), plan_(plan), progress_(listener) {
    plan_.signature = target_.signature();
    plan_.is_of_hang = is_hang(target_);
  }

  std::uint32_t count() const { return count_; }
  bool is_spent() const override { return runner_.interrupted() || (plan_.most && work_ >= *plan_.most); }
  Version version() const override { return target_.finding.version; }

  /// The failure of a run, if it is the same bug.
  std::optional<verdict::Failure> same_in(const scenario::Scenario& scenario,
                                          const measure::Outcome& outcome) const {
    for (const verdict::Failure& each : verdict::bugs_of(scenario, outcome))
      if (each.signature() == plan_.signature ||
          (each.is_loss && target_.is_loss && (plan_.only_thresholds || target_.figure == nullptr)))
        return each;

    return {};
  }

  std::vector<Result> run(const std::vector<search::TestCase>& tests) override {
    constexpr std::uint64_t kWorkOfStart = 300;  // of a node
    constexpr std::uint64_t kWorkOfHang = 15'000;
    std::vector<scenario::Scenario> scenarios;
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < tests.size() && !is_spent(); ++i)
      if (std::optional<scenario::Scenario> valid = variant_of(original_, tests[i])) {
        scenarios.push_back(hurried(*std::move(valid), plan_));
        places.push_back(i);
      }
    std::vector<Result> results(tests.size(), Result::unknown);
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      progress_.say(fmt::format("run {}: {}, {} and {}", ++count_,
                                shown_count(scenarios[i].cluster.nodes, "node"),
                                shown_count(scenarios[i].publish.versions, "version"),
                                shown_count(scenarios[i].faults.size(), "step")));
      const measure::Outcome* const outcome = runner::outcome_unless_refused(run);  // it may need real time
      if (outcome != nullptr) results[places[i]] = judge(scenarios[i], *outcome);
      work_ += kWorkOfStart * scenarios[i].cluster.nodes +
               (outcome != nullptr && outcome->programs ? outcome->programs->work : 0);
      if (plan_.is_of_hang && results[places[i]] == Result::fails) work_ += kWorkOfHang;
      return results[places[i]] != Result::fails && !is_spent();
    };
    runner::Watch watch;
    runner_.run_each(scenarios, take, watch);
    return results;
  }

 private:
  /// Whether versions are lost in another way than before. All losses share one signature, but not one
  /// advice.
  bool has_another_cause(const verdict::Failure& same) const {
    return same.is_loss && target_.is_loss && !plan_.only_thresholds && target_.figure != nullptr &&
           same.finding.flaw.kind != target_.finding.flaw.kind;
  }

  Result judge(const scenario::Scenario& scenario, const measure::Outcome& outcome) {
    if (const std::optional<verdict::Failure> same = same_in(scenario, outcome)) {
      if (has_another_cause(*same)) return Result::unknown;
      target_ = *same;
      return Result::fails;
    }
    const verdict::Judgement judgement = verdict::judge(scenario, outcome);
    const std::vector<verdict::Failure> bugs =
        verdict::bugs_among(verdict::failures_in(judgement, scenario, outcome), scenario, outcome);
    const auto own =
        std::ranges::find(judgement.expectations, target_.expectation.that, &verdict::Judged::that);
    const bool is_judged = own != judgement.expectations.end() &&
                           own->verdict != verdict::Verdict::inconclusive &&
                           (!outcome.programs || outcome.programs->unjudged_steps == 0);
    return is_judged && std::ranges::none_of(bugs, &verdict::Failure::is_new) ? Result::passes
                                                                              : Result::unknown;
  }

  runner::Runner& runner_;
  const scenario::Scenario& original_;
  verdict::Failure target_;
  ShrinkPlan plan_;
  runner::ProgressLine progress_;
  std::uint32_t count_ = 1;  // with the one that showed the failure
  std::uint64_t work_ = 0;
};

}  // namespace

std::optional<scenario::Scenario> variant_of(const scenario::Scenario& original,
                                             const search::TestCase& test) try {
  scenario::Scenario loaded = runner::load_text(test.toml(), original.file, {});
  loaded.programs.command = original.programs.command;
  loaded.programs.logs.clear();  // they belong to the run that the user made
  return loaded;
} catch (const InputError&) {
  return {};
}

std::optional<Smallest> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                               runner::Listener& listener, const ShrinkPlan& plan) {
  search::TestCase test = search::TestCase::of(scenario);
  scenario::Scenario first = hurried(variant_of(scenario, test).value(), plan);
  first.programs.haste.trusts_causes = plan.only_thresholds;
  const measure::Outcome outcome = runner::run_once(runner, first);
  if (runner.interrupted()) return {};
  const std::optional<verdict::Failure> target = target_of(first, outcome, plan.signature);
  const bool is_wanted = target && (plan.signature.empty() || target->signature() == plan.signature);
  if (first.programs.haste.ends_once_settled && !is_wanted) {  // the failure comes late
    ShrinkPlan whole = plan;
    whole.ends_once_settled = false;
    return shrink(runner, scenario, listener, whole);
  }
  if (!is_wanted) return {};
  if (target->finding.needs_a_fault == false) {
    if (scenario.programs.server && !test.steps.empty())
      test.length = std::max(test.length.value_or(0), test.steps_end());
    test.steps.clear();
  }

  test.expectations = expectations_for(*target, first);
  Runs runs(runner, listener, scenario, *target, plan);
  search::TestCase busy = test;  // without the steps that hit nothing, or that follow the failure
  std::erase_if(busy.steps, [&](const search::Step& step) {
    return std::ranges::find(outcome.faults, step.name, &measure::Evidence::name)->eligible == 0;
  });
  if (busy != test && runs.run({busy}).front() == search::Oracle::Result::fails) test = busy;
  search::Minimal minimal =
      search::minimize(test, runs,
                       {scenario::never_rests(first), plan.keeps_nodes, outcome.programs.has_value(),
                        plan.only_thresholds, first.programs.groups_differ, first.programs});
  Smallest found = {.thresholds = std::move(minimal.thresholds), .steps = std::move(minimal.steps)};
  if (plan.only_thresholds) return found;

  const auto be_patient = [&](search::TestCase& patient) {
    patient.quiet = plan.patience;
    patient.budget.reset();
  };
  if (plan.patience) be_patient(minimal.test);
  scenario::Scenario smallest = variant_of(scenario, minimal.test).value();
  smallest.programs.haste.has_short_hangs = is_hang(*target);  // the run that is kept has the full bound
  Story story;
  const std::optional<verdict::Failure> failure =
      runs.same_in(smallest, runner::run_once(runner, smallest, &story));
  if (runner.interrupted()) return {};
  if (!failure && plan.patience) {  // what is left is only slow
    ShrinkPlan patient = plan;
    patient.patience.reset();
    be_patient(test);
    return shrink(runner, variant_of(scenario, test).value(), listener, patient);
  }
  if (!failure) return {};
  found.toml = minimal.test.toml();
  found.story = story.of(smallest, *failure);
  if (runs.is_spent())
    found.story.emplace_back("The budget ran out. `hearsay shrink` may find a smaller run.");
  found.runs = runs.count() + 1;
  return found;
}

}  // namespace hearsay::questions
