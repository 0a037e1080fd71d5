#pragma once

// Which command each node runs. Commands still have their placeholders.

#include <string>
#include <vector>

#include "base/ids.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// The command with which a node begins the run: that of its first [[nodes.group]], or else that of [nodes].
std::string first_command(const scenario::Scenario& scenario, NodeId node);

/// What the node runs after faults::NodeControl::set_command.
inline std::string next_command(const scenario::Scenario& scenario, NodeId node, const std::string& set) {
  return set.empty() ? first_command(scenario, node) : set;
}

}  // namespace hearsay::programs
