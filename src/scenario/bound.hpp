#pragma once

// A time limit that may depend on [nodes.values] or [nodes.knobs], such as "2 * {timeout}ms + 5s".

#include <string>

#include "scenario/server.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

struct Bound {
  Duration time = 0;      ///< The limit, evaluated with the values of this run.
  std::string text = {};  ///< The expression as written. Empty for a plain duration.
};

/// Returns the type for a sum of durations, each with an optional integer factor. The expression must be
/// valid with `values`, and with each choice in `knobs`.
ValueType<Bound> bound_with(const Values& values, const Table& knobs);

}  // namespace hearsay::scenario
