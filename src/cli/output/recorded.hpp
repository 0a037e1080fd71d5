#pragma once

// A run that is recorded for the page.

#include <memory>
#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/report.hpp"
#include "runner/repeat.hpp"

namespace hearsay::cli {

/// What `--html` writes: one line for `hearsay list formats` and the help.
inline constexpr std::string_view kPageSummary =
    "a page that shows how each version spread, and why some were lost";

/// One run of a scenario.
struct RecordedRun {
  std::unique_ptr<page::Recorder> recorder = {};
  std::optional<metrics::Outcome> outcome = {};
};

/// Wraps `run` to record the run of this seed in `recorded`, which must outlive the runs.
runner::Run recording(runner::Run run, std::uint64_t seed, RecordedRun& recorded);

/// The same for the first run with the worst verdict. A run in real time cannot be repeated, so this records
/// each run until one fails.
runner::Run recording_worst(runner::Run run, RecordedRun& recorded);

/// Runs a scenario in the live world, and serves a page that shows it meanwhile. Prints the address of the
/// page.
metrics::Outcome run_on_a_page(const scenario::Scenario& scenario, engine::Observer& observer);

/// The page with the recorded run, as one file. `result` has the verdict.
std::string page_of(const report::Result& result, const RecordedRun& recorded);

}  // namespace hearsay::cli
