#pragma once

// Suggests the intended word for an unknown key or value. Besides misspellings, it recognizes aliases:
// synonyms, and terms from other tools.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// Returns the name of each element of `all`, in order. `name_of` must return a view or a reference, not a
/// temporary string.
template <typename All, typename NameOf>
std::vector<std::string_view> names_of(const All& all, NameOf name_of) {
  std::vector<std::string_view> names;
  names.reserve(all.size());
  for (const auto& each : all) names.emplace_back(std::invoke(name_of, each));
  return names;
}

/// Splits `text` at each `separator`, and keeps empty parts.
std::vector<std::string_view> split(std::string_view text, char separator);

/// Returns the full path of a key that users often write outside its table, such as "gossip.fanout" for
/// "fanout". Returns an empty string for other keys.
std::string_view full_key(std::string_view key);

/// Returns the candidate for which `written` is an alias, such as "drop" for "loss". Returns an empty string
/// if there is none.
std::string_view alias_target(std::string_view written, const std::vector<std::string_view>& candidates);

/// Returns the advice for the alias `written`, to append to an error. Empty if it is no alias, or if the
/// correct name needs no explanation.
std::string advice_for(std::string_view written, const std::vector<std::string_view>& candidates);

/// Like `nearest`, but tries the aliases first.
std::string_view intended_word(std::string_view written, const std::vector<std::string_view>& candidates);

/// Like `suggestion`, but tries the aliases and their advice first.
std::string hint_for(std::string_view written, const std::vector<std::string_view>& candidates);

}  // namespace hearsay::scenario
