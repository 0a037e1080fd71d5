#pragma once

// The page of a run.

#include <string>

#include "metrics/outcome.hpp"
#include "report/report.hpp"
#include "triage/recorded_run.hpp"

namespace hearsay::cli {

/// What `--html` writes: one line for `hearsay list formats` and the help.
inline constexpr std::string_view kPageSummary =
    "a page that shows how each version spread, and why some were lost";

/// Runs a scenario in the live world, and serves a page that shows it meanwhile. Prints the address of the
/// page.
metrics::Outcome run_on_a_page(const scenario::Scenario& scenario, engine::Observer& observer);

/// The page with the recorded run, as one file. `result` has the verdict.
std::string page_of(const report::Result& result, const triage::RecordedRun& recorded);

}  // namespace hearsay::cli
