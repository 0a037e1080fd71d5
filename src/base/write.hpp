#pragma once

// The key-value updates that a version can carry. Conflicts are resolved by last-writer-wins: if two writes
// set the same key, the one with the greater `Stamp` wins on every node, in whatever order they arrive.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay {

/// A key and its new value. An entry without a value deletes the key.
struct Entry {
  std::string key;
  std::optional<std::string> value = {};

  friend bool operator==(const Entry&, const Entry&) = default;
};

/// The timestamp of a write, from the hybrid logical clock of the writing node. That clock is never behind
/// the node's physical clock, nor behind the stamp of any version that the node holds. The version number,
/// `name`, breaks ties.
struct Stamp {
  Tick time = 0;
  std::uint32_t count = 0;
  Version name = 0;

  friend auto operator<=>(const Stamp&, const Stamp&) = default;
};

struct Write {
  Stamp stamp = {};
  std::vector<Entry> entries = {};  ///< At least one entry, and at most one per key.

  friend bool operator==(const Write&, const Write&) = default;
};

}  // namespace hearsay
