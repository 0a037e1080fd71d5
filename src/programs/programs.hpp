#pragma once

// The world of the user's own programs. Each node is a process that speaks Maelstrom's protocol. Every
// message goes through Hearsay, so the network is a queue and needs no ports. Time is virtual where that is
// possible (supervisor.hpp says how), else real.

#include <optional>
#include <string>

#include "measure/outcome.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Runs a scenario that has [nodes]. Throws CannotRun if a program does not answer "init".
measure::Outcome run(const scenario::Scenario& scenario, run::Observer& observer);

/// What `try_out` found out about a program.
struct Found {
  std::string workload = {};  ///< the workload it supports; empty: none that can be tested
  std::string why_not = {};   ///< if `workload` is empty: a sentence that says why
};

/// Starts one node of a program, and finds out which workload it supports.
Found try_out(const std::string& command);

}  // namespace hearsay::programs
