#pragma once

// The HTML page of a run, either served live (--page) or written to a file (--html).

#include <string>

#include "metrics/outcome.hpp"
#include "report/report.hpp"
#include "triage/recorded_run.hpp"

namespace hearsay::cli {

/// The description of `--html`, for the help and `hearsay list formats`.
inline constexpr std::string_view kPageSummary =
    "a page that shows how each version spread, and why some were lost";

/// Runs a scenario in the live world, and serves a page that shows it meanwhile. Prints the address of the
/// page.
metrics::Outcome run_on_a_page(const scenario::Scenario& scenario, engine::Observer& observer);

/// Returns a self-contained HTML page that shows the recorded run. `result` supplies the verdict.
std::string page_of(const report::Result& result, const triage::RecordedRun& recorded);

}  // namespace hearsay::cli
