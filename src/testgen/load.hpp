// The writes and reads of a generated run.
#pragma once

#include <vector>

#include "testgen/shapes.hpp"
#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

/// The last round ends at `end`. `chains` says where each chain begins among the steps; some move close to a
/// write.
void draw_load(TestCaseBuilder& builder, const ShapeTurn& turn, const faults::RandomSource& random,
               Duration end, std::vector<std::size_t> chains);

}  // namespace hearsay::testgen
