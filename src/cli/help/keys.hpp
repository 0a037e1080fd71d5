#pragma once

// Shows the declared keys of scenarios to people and to editors.

#include <string>
#include <vector>

#include "scenario/declared/listed.hpp"

namespace hearsay::cli {

/// One line for each meaning, with its default, and a last one for the values.
std::vector<std::string> described(const scenario::ListedKey& key);

/// The line that begins a table in a scenario: "[cluster]", "[[fault]]".
std::string heading(const scenario::ListedTable& table);

/// Returns a JSON Schema, with which editors complete keys and values.
std::string schema_of_scenarios();

}  // namespace hearsay::cli
