#pragma once

// Records a run for its page and its report.

#include <memory>
#include <optional>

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

/// Wraps `run` to record the run of this seed in `recorded`, which must outlive the runs.
runner::Run recording(runner::Run run, std::uint64_t seed, RecordedRun& recorded);

/// The same for the first run with the worst verdict; of undecided runs, it prefers one that lost a version.
/// A run in real time cannot be repeated, so this records each run until one fails.
runner::Run recording_worst(runner::Run run, RecordedRun& recorded);

/// Returns the seed of such a run from the merged runs of a simulation, which is far quicker without a
/// recorder. For a result that passes, it is the first seed.
std::uint64_t worst_seed(const report::Result& result);

/// Runs the scenario once, and records that run.
RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario);

/// Remedies for the lost versions of a run. For a live run they come from the simulation, but only if that
/// loses the same versions. For programs there are none in real time, since those runs do not repeat exactly.
page::Remedies remedies_for(runner::Runner& runner, const scenario::Scenario& scenario,
                            const metrics::Outcome& run);

}  // namespace hearsay::triage
