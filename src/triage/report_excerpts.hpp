#pragma once

// The parts of report.md that quote what nodes answered and logged.

#include <optional>
#include <string>

#include "metrics/finding.hpp"
#include "scenario/scenario.hpp"
#include "triage/passing_run.hpp"

namespace hearsay::triage {

/// Returns a block of code, for any bytes.
std::string quoted_block(const std::string& text);

/// All references must outlive it.
struct ReportExcerpts {
  const scenario::Scenario& scenario;
  const metrics::RunLog& run_log;
  const metrics::Finding& finding;
  const std::optional<PassingRun>& passing;
  Tick first_step;  ///< kNever: the run has none
  Tick shows;       ///< when the finding did

  /// Each returns a section of Markdown. It is empty if there is nothing to show.
  std::string answers() const;
  std::string operations() const;
  std::string lines() const;
};

}  // namespace hearsay::triage
