#pragma once

// A bound on time that may follow a value or a knob, such as "2 * {timeout}ms + 5s".

#include <string>

#include "scenario/server.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

struct Bound {
  Duration time = 0;      ///< It holds for the values of this run.
  std::string text = {};  ///< It is as the file has it.
};

/// Reads a sum of durations, each of which may have a whole factor. The bound must be valid for each choice
/// of `knobs`.
ValueType<Bound> bound_with(const Values& values, const Table& knobs);

}  // namespace hearsay::scenario
