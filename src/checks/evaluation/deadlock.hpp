#pragma once

// Diagnoses deadlocks. Checks see only the symptoms of one: a node stops responding, misses writes, and is
// declared dead. The stacks of that node distinguish one deadlock from another.

#include <string>
#include <vector>

#include "base/process_exit.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// A node that was running, but no longer responded or sent anything, when the cluster should have recovered.
struct SilentNode {
  NodeId node;
  Tick started;        ///< When the node's current incarnation began.
  Tick since;          ///< When the node last sent something.
  bool ignores_input;  ///< Whether connections or datagrams are waiting unread, or a request got no response.
  Stacks stacks = {};
};

/// Returns the names of the functions in which the node is blocked, or "" if its stacks show no deadlock.
std::string blocked_in(const SilentNode& silent);

/// Adds a deadlock finding for each blocked node that explains a failure, and makes that failure a part of
/// the new finding. Call this after `apply_tolerances`. It never fails a run that would otherwise pass.
void name_deadlocks(const scenario::Scenario& scenario, const std::vector<SilentNode>& silent,
                    metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
