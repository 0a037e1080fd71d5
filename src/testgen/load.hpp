// Generates the client writes and reads of a test case.
#pragma once

#include <vector>

#include "testgen/shapes.hpp"
#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

/// Chooses the client writes and reads of the builder's test case, whose last round ends at `end`. `chains`
/// has the index of the first step of each chain (a group of closely timed steps). Some chains are moved to
/// begin close to a write.
void draw_load(TestCaseBuilder& builder, const ShapeTurn& turn, const faults::RandomSource& random,
               Duration end, std::vector<std::size_t> chains);

}  // namespace hearsay::testgen
