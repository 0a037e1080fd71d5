#pragma once

// From an [[expect]] to an expectation.

#include <string>
#include <vector>

#include "base/errors.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Reads the table in `node`. `phases`: the names of the phases of a run. Adds what is wrong to `problems`,
/// but does not check the text of `that`.
Expectation read_expectation(Node& node, const std::vector<std::string>& phases,
                             std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
