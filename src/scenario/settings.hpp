#pragma once

// Settings of the command line, applied to the tree of a scenario before it is validated, so that they meet
// the same checks as the file.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Applies each "KEY=VALUE", where KEY is `seed`, `gossip.fanout` or `fault.NAME.probability`; reports a
/// setting that has no place in the tree. Errors place it at the file `--set KEY=VALUE`.
/// `fault.loss.probability` has a place in every tree: if no fault is called loss, it adds a fault that drops
/// messages from start to end. `expect.that` adds an expectation.
void apply(const std::vector<std::string>& settings, Table& tree, std::vector<InputProblem>& problems);

/// Returns what TOML would make of a value that keeps its spelling: "1.1" for nodes.values.v=1.10. It returns
/// nothing for any other setting.
std::optional<std::string> respelled_by_toml(std::string_view key, std::string_view typed);

/// Whether this place is in a setting, not in a file.
bool is_setting(const Location& where);

}  // namespace hearsay::scenario
