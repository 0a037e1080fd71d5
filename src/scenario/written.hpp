#pragma once

// Serializes the types of tree.hpp as TOML.

#include <string>
#include <string_view>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Writes `tree` as TOML, sorted by key. The text parses to the same tree, except for locations. Equal trees
/// give equal texts.
std::string to_toml(const Table& tree);

/// Like `to_toml`, but for human readers: scripts and configuration files become multi-line strings. A
/// comment explains how to supply each omitted secret.
std::string to_readable_toml(const Table& tree);

/// Writes one `key = value` line for each key of `table`.
std::string toml_lines(const Table& table);

/// Writes one value on a single line.
std::string toml_value(const Node& node);

/// Writes `text` as a TOML string in double quotes.
std::string toml_string(std::string_view text);

}  // namespace hearsay::scenario
