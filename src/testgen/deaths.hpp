#pragma once

// Nodes cannot work without a group that they name in `after`. So a test leaves one node of such a group
// alive.

#include <optional>
#include <set>
#include <string>

#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Returns the nodes that the steps take down for good. It leaves out those that a role selects, since only a
/// run shows them.
std::set<NodeId> deaths_in(const TestCase& test);

/// Returns the name of a group that some node names in `after`, and whose nodes are all among the dead ones.
std::optional<std::string> lost_group(const scenario::ProgramConfig& program, NodeId nodes,
                                      const std::set<NodeId>& dead);

inline std::optional<std::string> lost_group(const scenario::ProgramConfig& program, const TestCase& test) {
  return lost_group(program, test.nodes, deaths_in(test));
}

}  // namespace hearsay::testgen
