#include "triage/recorded_run.hpp"

#include <exception>
#include <mutex>
#include <utility>

#include "triage/remedies.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::triage {

runner::Run recording(runner::Run run, std::uint64_t seed, RecordedRun& recorded) {
  return [run = std::move(run), seed, &recorded](const scenario::Scenario& scenario,
                                                 engine::Observer& observer) {
    if (scenario.seed != seed) return run(scenario, observer);
    recorded.recorder = std::make_unique<page::Recorder>(observer, scenario.cluster.nodes);
    scenario::Scenario with_run_log = scenario;
    with_run_log.programs.keeps_run_log = true;
    recorded.outcome = run(with_run_log, *recorded.recorder);
    return *recorded.outcome;
  };
}

runner::Run recording_worst(runner::Run run, RecordedRun& recorded) {
  using Rank = std::pair<verdict::Verdict, std::uint64_t>;
  struct Worst {
    std::mutex mutex;
    std::optional<Rank> rank;
  };
  return [run = std::move(run), &recorded, worst = std::make_shared<Worst>()](
             const scenario::Scenario& scenario, engine::Observer& observer) {
    std::unique_lock lock(worst->mutex);
    const bool has_failure = worst->rank && worst->rank < Rank(verdict::Verdict::fail, scenario.seed);
    lock.unlock();
    if (has_failure) return run(scenario, observer);
    RecordedRun own;
    metrics::Outcome outcome = recording(run, scenario.seed, own)(scenario, observer);
    const Rank rank = {
        outcome.interrupted ? verdict::Verdict::pass : verdict::judge(scenario, outcome).verdict,
        scenario.seed};
    lock.lock();
    if (!worst->rank || rank < worst->rank) {
      worst->rank = rank;
      recorded = std::move(own);
    }
    outcome.programs.value().run_log.reset();
    return outcome;
  };
}

RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario) {
  RecordedRun recorded;
  runner::RunWatcher watcher;
  const auto wrap = [&](const runner::Run& world) { return recording(world, scenario.seed, recorded); };
  const runner::Runs run = runner.run({.scenario = scenario, .wrap = wrap}, watcher);
  if (run.thrown) std::rethrow_exception(run.thrown);
  return recorded;
}

std::vector<page::Remedy> remedies_for(runner::Runner& runner, const scenario::Scenario& scenario,
                                       const metrics::Outcome& run) {
  constexpr std::uint64_t kMaxToRepeat = 5'000'000;  // since the run is repeated for each remedy
  if (lost_in(run).empty() || run.interrupted || run.messages.sent > kMaxToRepeat) return {};
  const bool is_program = !scenario.programs.command.empty();
  constexpr std::uint64_t kMaxWork = 200'000;  // of all repeats of a program; `explain` has no such limit
  if (is_program && (run.lag || run.programs.value().work * scenario.faults.size() > kMaxWork)) return {};
  if (is_program || run.world == "sim") return remedies(runner, scenario, run);
  const metrics::Outcome simulated = run_again(runner, scenario);
  if (lost_in(simulated) != lost_in(run)) return {};
  return remedies(runner, scenario, simulated);
}

}  // namespace hearsay::triage
