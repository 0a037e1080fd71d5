#pragma once

// Single runs that show whether a description works.

#include <string>
#include <vector>

#include "measure/outcome.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::describing {

/// Throws CannotRun, or runner::Interrupted.
measure::Outcome outcome_of_one_run(runner::Runner& runner, const scenario::Scenario& scenario);

struct Trouble {
  std::string why = {};  ///< This is the first line of what went wrong. It is empty if the run passed.
  bool is_bug = false;   ///< The cluster has formed, and a check has failed.
};

/// Runs a description once with these settings.
Trouble trouble_of(runner::Runner& runner, const std::string& description, std::vector<std::string> settings);

}  // namespace hearsay::describing
