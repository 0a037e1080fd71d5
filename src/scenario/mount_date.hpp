// Implements date = "mounts": the clocks of the nodes start after the modification time of the newest file
// that a container mounts. Otherwise, a mounted certificate might not be valid yet.
#pragma once

#include <optional>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

inline constexpr const char* kDateOfMounts = "mounts";

/// Returns the first full hour after the newest mounted file, or nothing if the default date is late enough.
std::optional<Date> date_after_mounts(const Table& nodes);

/// Replaces date = "mounts" with the computed date, so that a saved scenario keeps that date.
void resolve_date(Table& tree);

/// Returns `tree` without a date that `resolve_date` computed. That date changes with each checkout, so it
/// must not be part of a baseline or of the identity of a search.
Table without_date_of_mounts(Table tree);

}  // namespace hearsay::scenario
