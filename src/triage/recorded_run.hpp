#pragma once

// Records a run for its page and its report.

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/page/recording.hpp"
#include "runner/repeat.hpp"
#include "runner/runner.hpp"

namespace hearsay::triage {

/// One run of a scenario.
struct RecordedRun {
  std::unique_ptr<page::Recorder> recorder = {};
  std::optional<metrics::Outcome> outcome = {};
};

/// Runs a scenario once in its world, and records the run in `recorded`.
metrics::Outcome run_and_record(scenario::Scenario scenario, engine::Observer& observer,
                                RecordedRun& recorded);

/// Keeps the recording of the first run with the worst verdict. Among inconclusive runs, it prefers one that
/// lost a version. A run in real time cannot be repeated, so each run must be recorded until one fails. Runs
/// may call it from their threads.
class WorstRecording {
 public:
  /// Whether the run with this seed could replace the recording.
  bool wants(std::uint64_t seed);

  void offer(const scenario::Scenario& scenario, RecordedRun recorded);

  /// Returns the recording, and starts anew.
  RecordedRun take();

 private:
  /// What a run shows, the worst first. One run seldom decides a rate, but its losses count against it.
  enum class Severity : std::uint8_t { failure, undecided_loss, inconclusive, pass };
  using Rank = std::pair<Severity, std::uint64_t>;  // with the seed

  static Severity severity_of(const scenario::Scenario& scenario, const metrics::Outcome& run);

  std::mutex mutex_;
  std::optional<Rank> rank_;
  RecordedRun recorded_;
};

/// Returns the seed of such a run from the merged runs of a simulation, which is far quicker without a
/// recorder. For a result that passes, it is the first seed.
std::uint64_t worst_seed(const report::Result& result);

/// Runs the scenario once, and records that run.
RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario);

/// Remedies for the lost versions of a run. For a live run they come from the simulation, but only if that
/// loses the same versions. For programs there are none in real time, since those runs do not repeat exactly.
page::SuggestionSet suggestions_for(runner::Runner& runner, const scenario::Scenario& scenario,
                                    const metrics::Outcome& run);

}  // namespace hearsay::triage
