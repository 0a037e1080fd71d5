#pragma once

// Documents the keys of scenarios: as text for `hearsay list keys`, and as a JSON Schema for editors.

#include <string>
#include <vector>

#include "scenario/declared/listed.hpp"

namespace hearsay::cli {

/// Returns the documentation of a key: one line for each of its meanings, with the default, and a last line
/// with the allowed values.
std::vector<std::string> described(const scenario::ListedKey& key);

/// Returns the TOML header of a table, such as "[cluster]" or "[[fault]]".
std::string heading(const scenario::ListedTable& table);

/// Returns a JSON Schema, with which editors complete keys and values.
std::string schema_of_scenarios();

}  // namespace hearsay::cli
