#pragma once

// Takes nodes out of a test case. The types of a step's parameters say which of them name nodes.

#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Takes nodes away, and renumbers the others. Each side and each selector of a step keeps its first node, if
/// there is room, and so does a name of DNS. `program` tells which names a node has. Clients stay as many
/// for each node.
void keep_nodes(TestCase& test, NodeId count, const scenario::ProgramConfig& program);

}  // namespace hearsay::testgen
