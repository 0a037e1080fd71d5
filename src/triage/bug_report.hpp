#pragma once

// report.md: a failure as a maintainer of the program wants to read it.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "report/report.hpp"
#include "triage/passing_run.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// What is known of a failure besides its run.
struct FailureDetails {
  std::vector<std::string> thresholds = {};  ///< in words
  std::vector<std::string> timeline = {};
  std::optional<PassingRun> passing = {};
  std::set<std::string> races = {};  ///< The places of the races with its signature in other runs.
};

/// The outcome must have a run log. `hearsay` names this release.
std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const FailureDetails& examined, const std::string& hearsay);

}  // namespace hearsay::triage
