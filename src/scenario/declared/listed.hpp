#pragma once

// All declared keys, with the parameters of faults, protocols and checks among them, for help and for
// editors.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/declared/key.hpp"

namespace hearsay::scenario {

/// What a key means for some faults, protocols or requests.
struct KeyMeaning {
  std::string of;  ///< It is "kill, stop". It is empty if the key means the same for all.
  std::string text;
  std::string fallback;  ///< It is empty if the key is required.
};

struct ListedKey {
  DeclaredKey key;
  AllowedValues allowed;
  std::vector<KeyMeaning> meanings;  ///< A table of the file has none.
};

struct ListedTable {
  std::string_view path;
  bool repeats;
  std::vector<ListedKey> keys;
};

/// The top of a file comes first.
std::vector<ListedTable> listed_tables(const Registry& known);

}  // namespace hearsay::scenario
