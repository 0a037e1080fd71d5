#pragma once

// Builds the findings about one key of a map. Their text says who wrote which value, who deleted it, and who
// brought it back.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "history/history.hpp"

namespace hearsay::checks {

class KeyHistory {
 public:
  /// `history` must outlive this object. `name` is the key.
  KeyHistory(const history::History& history, std::uint32_t name)
      : history_(history),
        observed_(history.observed_versions()),
        name_(name),
        key_(history.entries().keys().at(name)) {}

  /// Returns the finding that nodes serve different values. `by_values` groups the nodes by what they serve.
  metrics::Finding diverged(const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const;

  /// Returns the finding that some nodes in `by_values` serve other values than the owner of the key.
  metrics::Finding unlike_owner(
      const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const;

  /// Returns the finding that all nodes serve `values`, although `write` replaced `value`, which is one of
  /// them.
  metrics::Finding came_back(std::vector<VersionIndex> values, VersionIndex value, VersionIndex write) const;

  /// Returns the finding that all nodes serve `values`, although the owner of the key acknowledged `write`
  /// after them.
  metrics::Finding ignored(const std::vector<VersionIndex>& values, VersionIndex write) const;

  /// Returns the finding that no node serves the key, although no delete can have followed `write`.
  metrics::Finding lost(VersionIndex write) const;

 private:
  std::string describe_write(VersionIndex write) const;
  std::string who_kept(VersionIndex value, VersionIndex write, std::set<FaultId>& attributed_faults) const;
  std::string describe_fault_on(NodeId node, Tick since, std::set<FaultId>& attributed_faults) const;

  const history::History& history_;
  const history::ObservedVersions& observed_;
  std::uint32_t name_;
  const history::Entries::Key& key_;
};

}  // namespace hearsay::checks
