#include "runner/runner.hpp"

#include <utility>

#include "base/errors.hpp"
#include "runner/interrupt.hpp"
#include "runner/worlds.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::runner {

const metrics::Outcome* outcome_unless_refused(const Runs& run, std::string* refusal) {
  try {
    if (run.thrown) std::rethrow_exception(run.thrown);
  } catch (const CannotRun& error) {
    if (refusal != nullptr) *refusal = error.what();
    return nullptr;
  } catch (const Interrupted&) {
    return nullptr;
  }
  return run.outcome && !run.outcome->interrupted ? &*run.outcome : nullptr;
}

metrics::Outcome run_in_its_world(const scenario::Scenario& scenario, engine::Observer& observer) {
  metrics::Outcome outcome = world_named(scenario.world).run(scenario, observer);
  outcome.run_values = verdict::run_values_of(scenario, outcome);
  return outcome;
}

std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, RunWatcher& watch) {
  Runs all = runner.run({.scenario = scenario, .runs = runs}, watch);
  if (runner.interrupted()) return {};
  if (all.thrown) std::rethrow_exception(all.thrown);
  if (!all.outcome || all.outcome->interrupted) return {};
  return std::move(all.outcome);
}

std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, Listener& listener) {
  WorkPlan plan(listener);
  Progress progress(plan, 0, runs);
  return run_merged(runner, scenario, runs, progress);
}

metrics::Outcome run_once(Runner& runner, const scenario::Scenario& scenario, metrics::EventSink* events) {
  WithSink watch(events);
  Runs one = runner.run({.scenario = scenario, .with_events = events != nullptr}, watch);
  if (one.thrown && !runner.interrupted()) std::rethrow_exception(one.thrown);
  if (one.outcome) return *std::move(one.outcome);
  metrics::Outcome nothing;
  nothing.interrupted = true;
  return nothing;
}

}  // namespace hearsay::runner
