#pragma once

// Describes faults as they actually occurred in a run, for timelines and bug reports. The scenario alone does
// not say that: a time can depend on a log line or on the end of a round, and the nodes can depend on a role.

#include <string>
#include <vector>

#include "metrics/run_log.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// Returns the rule of a step, with the time at which it opened, and with concrete nodes in place of roles.
scenario::Fault rule_of(const metrics::RunLog::Step& step, const scenario::Scenario& scenario);

/// Returns a timeline sentence for the opening of a rule, such as "node 0 is paused for 4s". Empty if the
/// timeline shows the events of the affected nodes instead.
std::string narration_of(const scenario::Fault& rule, const scenario::Scenario& scenario);

/// One step of the instructions for reproducing a run by hand.
struct Instruction {
  Tick at;
  std::string name;  ///< The name of the fault.
  std::string text;  ///< For example, "Kill node 2 with SIGKILL. Start again after 3s."
};

/// Returns the instructions for reproducing the steps that began at `end` or before, in order of time.
std::vector<Instruction> instructions_for(const metrics::RunLog& run_log, const scenario::Scenario& scenario,
                                          Tick end);

}  // namespace hearsay::faults
