#include "triage/recorded_run.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <exception>
#include <mutex>
#include <utility>

#include "triage/remedies.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::triage {
namespace {

/// What a single run shows, the most telling first. One run seldom decides a rate, but its losses count
/// against it.
enum class Showing { failure, undecided_loss, doubt, pass };

Showing showing_of(const scenario::Scenario& scenario, const metrics::Outcome& run) {
  const verdict::Verdict verdict =
      run.interrupted ? verdict::Verdict::pass : verdict::judge(scenario, run).verdict;
  if (verdict != verdict::Verdict::inconclusive)
    return verdict == verdict::Verdict::fail ? Showing::failure : Showing::pass;
  return lost_in(run).empty() ? Showing::doubt : Showing::undecided_loss;
}

}  // namespace

runner::Run recording(runner::Run run, std::uint64_t seed, RecordedRun& recorded) {
  return [run = std::move(run), seed, &recorded](const scenario::Scenario& scenario,
                                                 engine::Observer& observer) {
    if (scenario.seed != seed) return run(scenario, observer);
    recorded.recorder = std::make_unique<page::Recorder>(observer, scenario);
    scenario::Scenario with_run_log = scenario;
    with_run_log.plan.keeps_run_log = true;
    recorded.outcome = run(with_run_log, *recorded.recorder);
    return *recorded.outcome;
  };
}

runner::Run recording_worst(runner::Run run, RecordedRun& recorded) {
  using Rank = std::pair<Showing, std::uint64_t>;
  struct Worst {
    std::mutex mutex;
    std::optional<Rank> rank;
  };
  return [run = std::move(run), &recorded, worst = std::make_shared<Worst>()](
             const scenario::Scenario& scenario, engine::Observer& observer) {
    std::unique_lock lock(worst->mutex);
    const bool has_failure = worst->rank && worst->rank < Rank(Showing::failure, scenario.seed);
    lock.unlock();
    if (has_failure) return run(scenario, observer);
    RecordedRun own;
    metrics::Outcome outcome = recording(run, scenario.seed, own)(scenario, observer);
    const Rank rank = {showing_of(scenario, outcome), scenario.seed};
    lock.lock();
    if (!worst->rank || rank < worst->rank) {
      worst->rank = rank;
      recorded = std::move(own);
    }
    if (outcome.programs) outcome.programs->run_log.reset();
    return outcome;
  };
}

std::uint64_t worst_seed(const report::Result& result) {
  const std::uint64_t first = result.scenario.seed;
  if (result.judgement.verdict == verdict::Verdict::pass) return first;
  const std::vector<scenario::Expectation>& expectations = result.scenario.expectations;
  for (std::size_t i = 0; i < expectations.size(); ++i) {
    if (expectations[i].severity == scenario::Severity::warn) continue;
    const auto held =
        verdict::runs_that_hold(result.scenario, i, result.outcome, verdict::Verdict::inconclusive);
    if (held && std::ranges::contains(*held, 0U))
      return first + static_cast<std::uint64_t>(std::ranges::find(*held, 0U) - held->begin());
  }
  const auto& versions = result.outcome.versions;
  const auto lost = std::ranges::find(versions, metrics::VersionEnd::lost, &metrics::VersionRecord::end);
  return first + (lost == versions.end() ? 0 : lost->run);
}

RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario) {
  RecordedRun recorded;
  runner::RunWatcher watcher;
  const auto wrap = [&](const runner::Run& world) { return recording(world, scenario.seed, recorded); };
  const runner::Runs run = runner.run({.scenario = scenario, .wrap = wrap}, watcher);
  if (run.thrown) std::rethrow_exception(run.thrown);
  return recorded;
}

page::Remedies remedies_for(runner::Runner& runner, const scenario::Scenario& scenario,
                            const metrics::Outcome& run) {
  constexpr std::uint64_t kMaxFaults = 10;
  constexpr std::uint64_t kMaxMessages = 20'000'000;  // of built-in nodes, in the runs for all faults
  constexpr std::uint64_t kMaxWork = 200'000;         // the same for programs
  const bool is_program = !scenario.programs.command.empty();
  if (lost_in(run).empty() || run.interrupted || (is_program && run.lag)) return {};
  const std::size_t max = std::min(kMaxFaults, is_program ? kMaxWork / (run.programs.value().work + 1)
                                                          : kMaxMessages / (run.messages.sent + 1));
  if (max == 0)
    return {
        .left_out =
            "this run is too long for the page to try what would have saved it. `hearsay explain` does that"};
  const metrics::Outcome before = is_program || run.world == "sim" ? run : run_again(runner, scenario);
  if (lost_in(before) != lost_in(run)) return {};
  return {
      remedies(runner, scenario, before, runner::nobody(), max),
      max >= scenario.faults.size()
          ? ""
          : fmt::format("of {} faults, the page has tried to leave out only the {} that hit most. `hearsay "
                        "explain` tries all",
                        scenario.faults.size(), max)};
}

}  // namespace hearsay::triage
