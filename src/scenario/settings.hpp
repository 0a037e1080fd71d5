#pragma once

// Applies --set options to the tree of a scenario before it is validated, so that they get the same checks as
// the file.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Applies each "KEY=VALUE" to `tree`, where KEY is a path such as `seed`, `gossip.fanout` or
/// `fault.NAME.probability`. Reports a path that cannot be resolved. The file name in the location of a
/// setting is "--set KEY=VALUE".
///
/// Two keys add an entry: `expect.that` adds an expectation, and `fault.loss.probability` adds a drop fault
/// called "loss" if there is none.
void apply(const std::vector<std::string>& settings, Table& tree, std::vector<InputProblem>& problems);

/// A value in `nodes.values` or `nodes.env` keeps the spelling that the user typed. If TOML would change that
/// spelling, this returns TOML's version, such as "1.1" for nodes.values.v=1.10. Otherwise it returns
/// nothing.
std::optional<std::string> respelled_by_toml(std::string_view key, std::string_view typed);

/// Whether `where` is in a --set option, and not in a file.
bool is_setting(const Location& where);

}  // namespace hearsay::scenario
