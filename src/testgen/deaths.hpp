#pragma once

// Finds the nodes that a test case kills permanently. A description may divide its nodes into groups
// (`[[nodes.group]]`), and the key `after` names the groups that a node cannot work without. A valid test
// leaves at least one node of each such group alive.

#include <optional>
#include <set>
#include <string>

#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Returns the nodes that the steps take down permanently. Nodes selected by role are omitted, since roles
/// are known only at run time.
std::set<NodeId> deaths_in(const TestCase& test);

/// Returns the name of a group that some node names in `after` and whose nodes are all in `dead`, if there is
/// one.
std::optional<std::string> lost_group(const scenario::ProgramConfig& program, NodeId nodes,
                                      const std::set<NodeId>& dead);

inline std::optional<std::string> lost_group(const scenario::ProgramConfig& program, const TestCase& test) {
  return lost_group(program, test.nodes, deaths_in(test));
}

}  // namespace hearsay::testgen
