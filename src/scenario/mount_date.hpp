// A mounted certificate is valid only after it was issued. So with date = "mounts", the clocks of the nodes
// start after the newest file that a container mounts.
#pragma once

#include <optional>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

inline constexpr const char* kDateOfMounts = "mounts";

/// Returns the first full hour after that file. It returns nothing if the default date is late enough.
std::optional<Date> date_after_mounts(const Table& nodes);

/// Puts that date in the place of "mounts", so that a saved scenario keeps it.
void resolve_date(Table& tree);

/// Such a date changes with each checkout, so it is no part of a baseline, or of what makes two searches
/// the same.
Table without_date_of_mounts(Table tree);

}  // namespace hearsay::scenario
