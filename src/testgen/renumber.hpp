#pragma once

// Removes nodes from a test case. The types of a step's parameters show which of them refer to nodes.

#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Reduces the cluster to `count` nodes, and renumbers them. As far as `count` allows, it keeps the first
/// node of each step's node selector and of each side of a partition, and each node whose DNS name a step
/// uses. `program` provides those names. The number of clients per node stays the same.
void keep_nodes(TestCase& test, NodeId count, const scenario::ProgramConfig& program);

}  // namespace hearsay::testgen
