#include "cli/output/recorded.hpp"

#include <fmt/format.h>

#include <mutex>
#include <utility>

#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "http_nodes/cluster.hpp"
#include "http_nodes/control/guard.hpp"
#include "report/page/file.hpp"
#include "report/page/recording.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "triage/remedies.hpp"

namespace hearsay::cli {
namespace {

/// Remedies for the lost versions of a run. For a live run they come from the simulation, but only if that
/// loses the same versions. For programs there are none in real time, since those runs do not repeat exactly.
std::vector<page::Remedy> remedies_for(const scenario::Scenario& scenario, const metrics::Outcome& run) {
  constexpr std::uint64_t kMaxToRepeat = 5'000'000;  // since the run is repeated for each remedy
  if (triage::lost_in(run).empty() || run.interrupted || run.messages.sent > kMaxToRepeat) return {};
  const bool is_program = !scenario.programs.command.empty();
  constexpr std::uint64_t kMaxWork = 200'000;  // of all repeats of a program; `explain` has no such limit
  if (is_program && (run.lag || run.programs.value().work * scenario.faults.size() > kMaxWork)) return {};
  runner::LocalRunner local;
  if (is_program || run.world == "sim") return triage::remedies(local, scenario, run);
  const metrics::Outcome simulated = triage::run_again(local, scenario);
  if (triage::lost_in(simulated) != triage::lost_in(run)) return {};
  return triage::remedies(local, scenario, simulated);
}

}  // namespace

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

/// The token is secret, so nobody can change a run that will be judged.
metrics::Outcome run_on_a_page(const scenario::Scenario& scenario, engine::Observer& observer) {
  page::Recorder recorder(observer, scenario.cluster.nodes);
  http_nodes::Cluster cluster(scenario, recorder);
  const std::uint16_t port = cluster.open_to_control(
      {.token = control::make_token(), .known = runner::known(), .recorder = &recorder, .watch_only = true});
  print_notice(fmt::format("Watch it on http://127.0.0.1:{}/\n", port));
  return cluster.run();
}

std::string page_of(const report::Result& result, const RecordedRun& recorded) {
  const std::vector<page::Remedy> remedies = remedies_for(result.scenario, *recorded.outcome);
  report::Result named = result;
  if (!result.scenario.programs.command.empty()) named.program = programs_in_words(result.scenario);
  return page::file_with(page::recording_of(named, *recorded.outcome, *recorded.recorder, remedies));
}

}  // namespace hearsay::cli
