#pragma once

// Records a run for its HTML page and its report.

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

/// The outcome of one run, and the recording of its events.
struct RecordedRun {
  std::unique_ptr<page::Recorder> recorder = {};
  std::optional<metrics::Outcome> outcome = {};
};

/// Runs a scenario once in its world, and records the run in `recorded`.
metrics::Outcome run_and_record(scenario::Scenario scenario, engine::Observer& observer,
                                RecordedRun& recorded);

/// Keeps the recording of the first run with the worst verdict. Among inconclusive runs, it prefers one that
/// lost a version. A run in real time cannot be repeated, so each run must be recorded until one fails.
/// Thread-safe.
class WorstRecording {
 public:
  /// Whether the run with this seed could replace the kept recording, and so should be recorded.
  bool wants(std::uint64_t seed);

  void offer(const scenario::Scenario& scenario, RecordedRun recorded);

  /// Returns the kept recording, and resets this object.
  RecordedRun take();

 private:
  /// How bad a run is, the worst first. `undecided_loss` is an inconclusive run that lost a version: one run
  /// seldom decides a bound on a rate, but the loss counts against that bound.
  enum class Severity : std::uint8_t { failure, undecided_loss, inconclusive, pass };
  using Rank = std::pair<Severity, std::uint64_t>;  // The severity and the seed. Lower is worse.

  static Severity severity_of(const scenario::Scenario& scenario, const metrics::Outcome& run);

  std::mutex mutex_;
  std::optional<Rank> rank_;
  RecordedRun recorded_;
};

/// Returns the seed of the run that is most worth recording, given merged simulated runs: the first that
/// violates an expectation, or else the first that loses a version. For a passing result, returns the first
/// seed. Simulating without a recorder and repeating that one run is far faster than recording all runs.
std::uint64_t worst_seed(const report::Result& result);

/// Runs the scenario once, and records that run.
RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario);

/// Returns suggestions that would have saved the versions which `run` lost. For a live run they come from the
/// simulation, provided that it loses the same versions. Programs in real time get none, since their runs do
/// not repeat exactly.
page::SuggestionSet suggestions_for(runner::Runner& runner, const scenario::Scenario& scenario,
                                    const metrics::Outcome& run);

}  // namespace hearsay::triage
