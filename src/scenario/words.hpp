#pragma once

// What people mean by a word that scenarios do not have.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// The name of each of `all`, in their order. `name_of` returns a view of it, or a reference.
template <typename All, typename NameOf>
std::vector<std::string_view> names_of(const All& all, NameOf name_of) {
  std::vector<std::string_view> names;
  names.reserve(all.size());
  for (const auto& each : all) names.emplace_back(std::invoke(name_of, each));
  return names;
}

/// The parts between the separators, also the empty ones.
std::vector<std::string_view> split(std::string_view text, char separator);

/// The full name of a key that people often write without its table: "gossip.fanout" for "fanout". Empty for
/// other keys.
std::string_view full_key(std::string_view key);

/// The candidate that `written` is another name for: "drop" for "loss". Empty if there is none.
std::string_view own_name(std::string_view written, const std::vector<std::string_view>& candidates);

/// What to write in place of such a name, as the end of an error. Empty if the candidate alone says it.
std::string advice_for(std::string_view written, const std::vector<std::string_view>& candidates);

/// Like `nearest`, with these other names.
std::string_view word_meant(std::string_view written, const std::vector<std::string_view>& candidates);

/// Like `suggestion`, with these other names and their advice.
std::string hint_for(std::string_view written, const std::vector<std::string_view>& candidates);

}  // namespace hearsay::scenario
