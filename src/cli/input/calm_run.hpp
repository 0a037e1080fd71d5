#pragma once

// Single runs that show whether a description works.

#include <string>
#include <vector>

#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Throws CannotRun, or runner::Interrupted.
measure::Outcome outcome_of_one_run(const scenario::Scenario& scenario);

struct Trouble {
  std::string why = {};  ///< This is the first line of what went wrong. It is empty if the run passed.
  bool is_bug = false;   ///< The cluster has formed, and a check has failed.
};

/// Runs a description once with these settings.
Trouble trouble_of(const std::string& description, std::vector<std::string> settings);

}  // namespace hearsay::cli
