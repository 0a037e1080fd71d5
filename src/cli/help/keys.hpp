#pragma once

// All keys of scenarios, as the scenario reader defines them.

#include <string>
#include <string_view>
#include <vector>

#include "cli/help/key_meanings.hpp"

namespace hearsay::cli {

struct Key {
  std::string name;
  std::string takes;  ///< "a whole number from 1 to 1000000, such as 50"
  std::vector<Meaning> meanings = {};
  bool is_listed = true;  ///< false: it is a table, or it is only accepted because an earlier release had it
};

/// One line for each meaning, with its default, and a last one for the values.
std::vector<std::string> described(const Key& key);

struct KeysOfTable {
  std::string table;  ///< "cluster", "network.group"; empty: top-level keys
  bool repeats;       ///< an array of tables, such as [[fault]]
  std::vector<Key> keys;
};

/// The line that begins a table in a scenario: "[cluster]", "[[fault]]".
std::string heading(std::string_view table, bool repeats);

std::vector<KeysOfTable> keys_of_scenarios();

/// The same as a JSON Schema, with which editors complete keys and values.
std::string schema_of_scenarios();

}  // namespace hearsay::cli
