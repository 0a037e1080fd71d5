#pragma once

// The faults as a run played them. A round, a line of a log or a role decides what the scenario leaves open.

#include <string>
#include <vector>

#include "metrics/run_log.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The rule of a step, with its time in the run, and with nodes in the place of roles.
scenario::Fault rule_of(const metrics::RunLog::Step& step, const scenario::Scenario& scenario);

/// What happens when a rule opens: "node 0 is frozen for 4s". Empty if the events of its nodes tell that.
std::string narration_of(const scenario::Fault& rule, const scenario::Scenario& scenario);

struct Instruction {
  Tick at;
  std::string name;  ///< of the fault
  std::string text;  ///< "Kill node 2 with SIGKILL. Start again after 3s."
};

/// What somebody must do to repeat the steps that began until `end`, in the order of time.
std::vector<Instruction> instructions_for(const metrics::RunLog& run_log, const scenario::Scenario& scenario,
                                          Tick end);

}  // namespace hearsay::faults
