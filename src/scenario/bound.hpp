#pragma once

// A time limit that may contain user-defined placeholders from [nodes.values] or [nodes.knobs], such as "2 *
// {timeout}ms + 5s".

#include <string>

#include "scenario/server.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

struct Bound {
  Duration time = 0;      ///< The limit, evaluated with the values of this run.
  std::string text = {};  ///< The expression as written. Empty for a plain duration.
};

/// Returns the parser for a `Bound`: a sum of durations, each with an optional integer factor. The sum must
/// be valid when its placeholders are filled in from `values`, and also with each choice of each knob in
/// `knobs`.
ValueType<Bound> bound_with(const Values& values, const Table& knobs);

}  // namespace hearsay::scenario
