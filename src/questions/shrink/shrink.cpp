#include "questions/shrink/shrink.hpp"

#include <algorithm>
#include <chrono>

#include "questions/shrink/shrinker.hpp"
#include "questions/shrink/target.hpp"
#include "questions/story.hpp"

namespace hearsay::questions {
namespace {

std::optional<Duration> half_of(std::optional<Duration> time) {
  return time ? std::optional(*time / 2) : std::nullopt;
}

}  // namespace

std::optional<Smallest> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                               runner::Listener& listener, const ShrinkPlan& plan) {
  const auto begin = std::chrono::steady_clock::now();
  Draft draft(scenario);
  const scenario::Scenario first = draft.scenario().value();
  const measure::Outcome outcome = plan.outcome ? *plan.outcome : runner::run_once(runner, first);
  const std::optional<verdict::Failure> target =
      runner.interrupted() ? std::nullopt : target_of(first, outcome);
  if (!target) return {};
  Shrinker shrinker(runner, listener, draft.expect(expectations_for(*target, first)), *target);
  Smallest found;
  if (outcome.programs) {
    shrinker.begin_stage(half_of(plan.most), plan.allows_other_losses);
    found.thresholds = ease(shrinker, plan.keeps_nodes);
    found.faults = scenario::names(shrinker.scenario().faults);
  }
  if (plan.only_thresholds) return found;
  const Duration used = (std::chrono::steady_clock::now() - begin) / std::chrono::microseconds(1);
  shrinker.begin_stage(plan.most ? std::optional(std::max(*plan.most - used, *plan.most / 4)) : std::nullopt,
                       false);
  reduce(shrinker);

  Story story;
  const std::vector<verdict::Failure> failures =
      verdict::failures_of(shrinker.scenario(), runner::run_once(runner, shrinker.scenario(), &story));
  if (failures.empty() || runner.interrupted()) return {};
  found.toml = shrinker.draft().toml();
  found.story = story.of(shrinker.scenario(), failures.front());
  if (shrinker.is_over())
    found.story.emplace_back("The time ran out. `hearsay shrink` may find a smaller run.");
  found.runs = shrinker.runs() + 1;
  return found;
}

}  // namespace hearsay::questions
