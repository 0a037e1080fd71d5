#pragma once

// The key `ramp` of a [[fault]].

#include <optional>
#include <string>
#include <vector>

#include "scenario/fault_kind.hpp"
#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// Reads the key `ramp`, if it is written. Even a wrong ramp says which parameter it is for. `title` names
/// the fault in errors: `fault "wifi"`. `kind` must have parameters that can be ramped.
std::optional<Ramp> read_ramp(Fields& fields, const FaultKind& kind, const std::string& title,
                              std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
