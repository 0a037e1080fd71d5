#pragma once

// Applies the rules of write_rules.hpp for the checks: it reports which nodes are missing a write that they
// must have.

#include <optional>
#include <vector>

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"
#include "history/write_rules.hpp"

namespace hearsay::history {

/// The nodes of a given set that are missing one write, grouped by their `Requirement`. `sure` has only those
/// that certainly miss the write and must have it.
struct NodesMissingWrite {
  std::vector<NodeId> sure = {};
  std::optional<NodeId> unsure = {};  ///< A node for which no read can show whether it has the write.
  /// The nodes that must have the write, but whose log or subscription has not shown it.
  std::vector<NodeId> unshown = {};
  bool is_held = false;  ///< Whether some node has the write, or may have it unobserved.
  /// False if some node is missing the write, and the write is excluded from the commit rate and the
  /// latencies.
  bool is_counted = true;

  /// The nodes that are missing the write because it was made before they and the writer knew each other.
  std::vector<NodeId> behind = {};
  NodeId joiner = kInitiator;  ///< The node that joined late: one of `behind`, or the writer.

  /// The nodes of `behind` that have lost their disk, and must get the write back once they have rejoined.
  std::vector<NodeId> to_refill = {};
};

class RequiredWrites {
 public:
  /// `observed` and `lifecycles` must outlive this object.
  RequiredWrites(const ObservedVersions& observed, const NodeLifecycles& lifecycles)
      : observed_(observed), lifecycles_(lifecycles) {}

  Requirement requirement_of(VersionIndex index, NodeId node) const {
    return rule_for(facts_of(index), node).requirement;
  }

  /// Whether the write must still exist in the cluster: it has not expired, and some node had to keep it.
  bool must_be_kept(VersionIndex index) const {
    return !facts_of(index).has_expired() && facts_of(index).has_keeper();
  }

  /// Whether the program is not durable, and a node went down or came back after the write. That node may
  /// have been needed to relay the write, so only a control run can show that a missing write is a bug.
  bool predates_end(VersionIndex index) const { return facts_of(index).predates_end(); }

  /// Whether the write counts for the rates and the latencies.
  bool is_counted(VersionIndex index) const { return !predates_end(index) && must_be_kept(index); }

  /// Whether the write is an orphan: with `owned = true`, the node that accepted it went down afterwards, and
  /// does not serve it now.
  bool is_orphan(VersionIndex index) const { return facts_of(index).is_orphan(); }

  /// Whether `node` has not shown some acknowledged write that it should get, and that was made at `since` or
  /// later.
  bool is_missing_any(NodeId node, Tick since) const;

  /// Returns which of the nodes in `among` are missing the write.
  NodesMissingWrite of(VersionIndex index, const std::vector<NodeId>& among) const;

  /// Returns those of `nodes` whose requirement for the write is not `Requirement::none`.
  std::vector<NodeId> bound_among(VersionIndex index, std::vector<NodeId> nodes) const;

  /// Whether each of `nodes` has shown the write at some time.
  bool has_reached(VersionIndex index, const std::vector<NodeId>& nodes) const;

  /// Returns the running nodes that have shown the write since their last restart, and still have it.
  std::vector<NodeId> sources_of(VersionIndex index) const;

  /// Returns the scope, which decides the tolerances that apply, for a finding that the nodes in `missing` do
  /// not have the write. It lists two groups of nodes (`sides`): those that have had the write, and
  /// `missing`.
  metrics::FindingScope scope_of(VersionIndex index, std::vector<NodeId> missing) const;

  /// Returns the event after the write, such as a wipe, that may explain why the nodes in `missing` do not
  /// have it.
  metrics::FindingScope::Predates predates(VersionIndex index, const std::vector<NodeId>& missing) const;

 private:
  WriteFacts facts_of(VersionIndex index) const { return {observed_, lifecycles_, index}; }

  const ObservedVersions& observed_;
  const NodeLifecycles& lifecycles_;
};

}  // namespace hearsay::history
