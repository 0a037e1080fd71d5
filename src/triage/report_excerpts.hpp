#pragma once

// The sections of report.md that quote the nodes' responses and logs.

#include <optional>
#include <string>

#include "metrics/finding.hpp"
#include "scenario/scenario.hpp"
#include "triage/passing_run.hpp"

namespace hearsay::triage {

/// Returns `text` as a Markdown code block. It may contain any bytes.
std::string quoted_block(const std::string& text);

/// The evidence from one failing run. All referenced objects must outlive this one.
struct ReportExcerpts {
  const scenario::Scenario& scenario;
  const metrics::RunLog& run_log;
  const metrics::Finding& finding;
  const std::optional<PassingRun>& passing;
  Tick first_step;  ///< The time of the first step, or `kNever` if the run has none.
  Tick shows;       ///< The time at which the finding appeared.

  /// Each of these three returns a section of Markdown, or "" if there is nothing to show.
  std::string answers() const;
  std::string operations() const;
  std::string lines() const;
};

}  // namespace hearsay::triage
