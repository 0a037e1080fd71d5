#pragma once

// Reads one [[expect]] table into an `Expectation`.

#include <string>
#include <vector>

#include "base/errors.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Reads the table in `node`, and appends errors to `problems`. `phases` are the allowed values of the key
/// `during`, which restricts an expectation to a part of the run. The condition in the key `that` is not
/// parsed here; see `parse_condition`.
Expectation read_expectation(Node& node, const std::vector<std::string>& phases,
                             std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
