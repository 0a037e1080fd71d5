#pragma once

// What the keys of scenarios mean, and their defaults.

#include <string>
#include <string_view>
#include <vector>

namespace hearsay::cli {

struct Meaning {
  std::string of;        ///< the faults or protocols in which the key means this; empty: it always does
  std::string text;      ///< "how many nodes the cluster has"
  std::string fallback;  ///< "default: 10", or "required"
};

/// All meanings of a key. `table` is as in KeysOfTable. Empty for a key that nobody has explained.
std::vector<Meaning> meanings_of(std::string_view table, std::string_view key);

/// What a key takes, if the reader's errors do not say that, or say it only for one scenario. Else empty.
std::string_view values_of_key(std::string_view table, std::string_view key);

}  // namespace hearsay::cli
