#pragma once

// What happened to one key of a map, in words: who wrote what, who deleted it, and who brought it back.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "history/history.hpp"

namespace hearsay::checks {

class KeyStory {
 public:
  /// The history must outlive it.
  KeyStory(const history::History& history, std::uint32_t name)
      : history_(history),
        holdings_(history.holdings()),
        name_(name),
        key_(history.entries().keys().at(name)) {}

  /// These nodes serve different values.
  metrics::Finding diverged(const std::map<std::vector<Slot>, std::vector<NodeId>>& by_values) const;

  /// Some of these nodes serve other values than the owner of the key.
  metrics::Finding unlike_owner(const std::map<std::vector<Slot>, std::vector<NodeId>>& by_values) const;

  /// All serve `value`, though `write` replaced it.
  metrics::Finding came_back(Slot value, Slot write) const;

  /// All serve these values, though their owner has acknowledged `write` after them.
  metrics::Finding ignored(const std::vector<Slot>& values, Slot write) const;

  /// No node serves the key, though no delete can have followed `write`.
  metrics::Finding lost(Slot write) const;

 private:
  std::string deed(Slot write) const;
  std::string who_kept(Slot value, Slot write, std::set<Fate>& blamed) const;
  std::string what_hit(NodeId node, Tick since, std::set<Fate>& blamed) const;

  const history::History& history_;
  const history::Holdings& holdings_;
  std::uint32_t name_;
  const history::Entries::Key& key_;
};

}  // namespace hearsay::checks
