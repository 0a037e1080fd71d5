#pragma once

// Which versions a node owes in a cluster that changes. It owes those that a survivor has, and that were
// written while it was a member.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

/// Which of some nodes lack a version. `sure` has only those that must have it.
struct LackingNodes : ObservedVersions::Lack {
  bool is_owed = true;  ///< false: all that had it are gone, it has expired, it is an orphan, or the program
                        ///< is not durable

  /// These lack it because it was written before they and its writer knew each other.
  std::vector<NodeId> behind = {};
  NodeId newcomer = kInitiator;  ///< the one of them, or the writer, that came later

  /// These are in `sure` only because the writer has not noticed their restart.
  std::vector<NodeId> unnoticed = {};
};

class RequiredWrites {
 public:
  /// Both must outlive this object.
  RequiredWrites(const ObservedVersions& observed, const NodeLifecycles& lifecycles)
      : observed_(observed), lifecycles_(lifecycles) {}

  /// Whether any node owes the version.
  bool is_owed(VersionIndex index) const;

  /// Whether the version is owned, and its owner went down after the write and has not served it since.
  bool is_orphan(VersionIndex index) const;

  /// Whether the node lacks an acknowledged version that is owed, and was written at `since` or later.
  bool lacks_any(NodeId node, Tick since) const;

  LackingNodes of(VersionIndex index, const std::vector<NodeId>& among) const;

  /// Whether each of these nodes has shown the version at some time.
  bool has_reached(VersionIndex index, const std::vector<NodeId>& nodes) const;

  /// Returns the running nodes that have shown the version since their last restart, and still have it.
  std::vector<NodeId> sources_of(VersionIndex index) const;

  /// The scope of the finding that some nodes lack a version. The other side are those that have had it.
  metrics::FindingScope scope_of(VersionIndex index, std::vector<NodeId> lacking) const;

 private:
  bool is_older(VersionIndex index, NodeId reader, NodeId newcomer) const;
  bool is_shut_out(NodeId newcomer, bool as_reader) const;
  bool shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const;

  const ObservedVersions& observed_;
  const NodeLifecycles& lifecycles_;
};

}  // namespace hearsay::history
