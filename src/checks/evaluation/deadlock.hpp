#pragma once

// A deadlock shows only by its symptoms: a node falls silent, lacks versions, and is believed dead. Its
// stacks tell one deadlock from another.

#include <string>
#include <vector>

#include "base/process_exit.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// A node that ran, but no longer answered or sent anything, when the cluster should have been right.
struct SilentNode {
  NodeId node;
  Tick started;        ///< When this life of the node began.
  Tick since;          ///< When it last sent something.
  bool ignores_input;  ///< Connections or datagrams wait for it, or a request got no answer.
  Stacks stacks = {};
};

/// The functions in which the node is blocked. Empty if its stacks do not show that.
std::string blocked_in(const SilentNode& silent);

/// Adds one finding for each blocked node that explains a failure, and makes that failure a part of it. Call
/// this after the excuses. It lets no run fail that would pass without it.
void name_deadlocks(const scenario::Scenario& scenario, const std::vector<SilentNode>& silent,
                    metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
