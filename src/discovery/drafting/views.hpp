#pragma once

// Finds requests for `members` that give the whole view of a node: one line of a log, or an answer in JSON.

#include <optional>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// With each of these requests, the survivors list all other nodes that are up at the end of each phase, and
/// none that is down.
std::optional<scenario::Ask> view_in_lines(const std::vector<Said>& lines, const Naming& naming);
std::optional<scenario::Ask> view_in_answers(const Polled& polled, const Naming& naming);

}  // namespace hearsay::drafting
