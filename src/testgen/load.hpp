// The writes and reads of a generated run.
#pragma once

#include <vector>

#include "testgen/shapes.hpp"
#include "testgen/sketch.hpp"

namespace hearsay::testgen {

/// The last round ends at `end`. `chains` says where each chain begins among the steps; some move close to a
/// write.
void draw_load(Sketch& sketch, const Turn& turn, const faults::Draw& draw, Duration end,
               std::vector<std::size_t> chains);

}  // namespace hearsay::testgen
