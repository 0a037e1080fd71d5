#pragma once

// Parses TOML into the types of tree.hpp. This is the only code that uses toml++.

#include <optional>
#include <string>
#include <string_view>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Parses `text`. Throws `InputError` for the first syntax error, with `file` in its location.
Table parse_toml(std::string_view text, const std::string& file);

/// Parses a value from the command line: as TOML (4, "text", [1, 4], { count = 2 }), or else as a bare
/// string. All parts of the result are located at `where`. Returns nothing if neither works, such as for
/// control characters or invalid UTF-8.
std::optional<Node> parse_value(std::string_view text, const Location& where);

}  // namespace hearsay::scenario
