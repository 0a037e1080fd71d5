#pragma once

#include <string>
#include <string_view>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Writes a tree as TOML, in the order of its keys. The text parses to the same tree, except for places.
/// Equal trees give equal texts.
std::string to_toml(const Table& tree);

/// The same for people to read: a script or a configuration keeps its lines.
std::string to_readable_toml(const Table& tree);

/// The keys of one table, a line for each.
std::string toml_lines(const Table& table);

/// One value, on one line.
std::string toml_value(const Node& node);

/// A string as TOML has it, in double quotes.
std::string toml_string(std::string_view text);

}  // namespace hearsay::scenario
