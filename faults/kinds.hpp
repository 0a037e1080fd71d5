#pragma once

// The table of fault kinds: one file each, and one line in kinds.cpp.

#include <array>
#include <cstdint>
#include <vector>

#include "faults/fault.hpp"

namespace hearsay::faults {

/// All kinds, sorted by name.
const std::vector<Kind>& kinds();

/// The kind with this name, or that of a rule. It must be in the table.
const Kind& kind_named(std::string_view name);
const Kind& kind_of(const scenario::Fault& rule);

/// The drawing with this name, and its kind. Both are null if there is none.
std::pair<const Kind*, const Drawing*> drawing_named(std::string_view name);

/// Returns the nodes on both sides of each pair of a partition, in the first opening of its window. Empty for
/// other kinds of faults.
std::vector<std::array<std::vector<NodeId>, 2>> sides_of(const scenario::Fault& rule, std::uint64_t seed,
                                                         NodeId nodes);

/// Returns the problems of a scenario's faults that the scenario reader does not check, such as the sum of
/// their delays.
std::vector<Problem> problems(const scenario::Scenario& scenario);

/// Whether the fault calls NodeControl::kill_busy.
bool kills_busy(const scenario::Fault& fault);

}  // namespace hearsay::faults
