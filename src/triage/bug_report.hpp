#pragma once

// Writes report.md, which describes a failure for the maintainer of the tested program.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "report/report.hpp"
#include "triage/passing_run.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// What is known about a failure besides the failing run itself.
struct FailureDetails {
  std::vector<std::string> thresholds = {};  ///< Sentences on how severe the faults must be.
  std::vector<std::string> timeline = {};
  std::optional<PassingRun> passing = {};
  /// The source locations of data races with the same signature in other runs.
  std::set<std::string> races = {};
};

/// Returns the report in Markdown. The result's outcome must have a run log. `hearsay` names this release of
/// Hearsay.
std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const FailureDetails& examined, const std::string& hearsay);

}  // namespace hearsay::triage
