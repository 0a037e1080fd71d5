#pragma once

// Settings of the command line, applied to the tree of a scenario before it is validated, so that they meet
// the same checks as the file.

#include <string>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Applies each "KEY=VALUE", where KEY is `seed`, `gossip.fanout` or `fault.NAME.probability`; reports a
/// setting that has no place in the tree. Errors place it at the file `--set KEY=VALUE`.
/// `fault.loss.probability` has a place in every tree: if no fault is called loss, it adds a fault that drops
/// messages from start to end.
void apply(const std::vector<std::string>& settings, Table& tree, std::vector<Problem>& problems);

/// Whether this place is in a setting, not in a file.
bool is_setting(const Location& where);

}  // namespace hearsay::scenario
