#pragma once

// Lists all declared keys, including the parameters of faults, protocols and checks, for the help and the
// JSON schema.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/declared/key.hpp"

namespace hearsay::scenario {

/// The meaning and default of a key for particular fault kinds, protocols or requests.
struct KeyMeaning {
  std::string of;  ///< What this meaning applies to, such as "kill, stop". Empty if it applies to all.
  std::string text;
  std::string fallback;  ///< The default. Empty if the key is required.
};

struct ListedKey {
  DeclaredKey key;
  AllowedValues allowed;
  std::vector<KeyMeaning> meanings;  ///< Empty if the key only holds a nested table.
};

struct ListedTable {
  std::string_view path;
  bool repeats;
  std::vector<ListedKey> keys;
};

/// Returns all tables with their keys, starting with the top level of a file.
std::vector<ListedTable> listed_tables(const Registry& known);

}  // namespace hearsay::scenario
