#pragma once

// Reads the key `ramp` of a [[fault]], which changes one of the fault's parameters gradually over time.

#include <optional>
#include <string>
#include <vector>

#include "scenario/fault_kind.hpp"
#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// Reads `ramp`, or returns nothing if it is missing. Even for an invalid ramp, the result names a parameter,
/// so that this parameter is not also reported as missing. `title` names the fault in errors, as in `fault
/// "wifi"`. `kind.ramps` must not be empty.
std::optional<Ramp> read_ramp(Fields& fields, const FaultKind& kind, const std::string& title,
                              std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
