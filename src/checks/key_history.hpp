#pragma once

// What happened to one key of a map, in words: who wrote what, who deleted it, and who brought it back.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "history/history.hpp"

namespace hearsay::checks {

class KeyHistory {
 public:
  /// The history must outlive it.
  KeyHistory(const history::History& history, std::uint32_t name)
      : history_(history),
        observed_(history.observed_versions()),
        name_(name),
        key_(history.entries().keys().at(name)) {}

  /// These nodes serve different values.
  metrics::Finding diverged(const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const;

  /// Some of these nodes serve other values than the owner of the key.
  metrics::Finding unlike_owner(
      const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const;

  /// All serve `values`, though `write` replaced `value`, which is one of them.
  metrics::Finding came_back(std::vector<VersionIndex> values, VersionIndex value, VersionIndex write) const;

  /// All serve these values, though their owner has acknowledged `write` after them.
  metrics::Finding ignored(const std::vector<VersionIndex>& values, VersionIndex write) const;

  /// No node serves the key, though no delete can have followed `write`.
  metrics::Finding lost(VersionIndex write) const;

 private:
  std::string deed(VersionIndex write) const;
  std::string who_kept(VersionIndex value, VersionIndex write, std::set<FaultId>& attributed_faults) const;
  std::string what_hit(NodeId node, Tick since, std::set<FaultId>& attributed_faults) const;

  const history::History& history_;
  const history::ObservedVersions& observed_;
  std::uint32_t name_;
  const history::Entries::Key& key_;
};

}  // namespace hearsay::checks
