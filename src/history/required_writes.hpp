#pragma once

// What the list of write_rules.hpp means for the checks: which nodes lack a write that they must have.

#include <optional>
#include <vector>

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"
#include "history/write_rules.hpp"

namespace hearsay::history {

/// Which of some nodes lack a version. `sure` has only those that must have it.
struct NodesMissingWrite {
  std::vector<NodeId> sure = {};
  std::optional<NodeId> unsure = {};  ///< No read can show whether this one has it.
  std::vector<NodeId> unshown =
      {};                  ///< These must have it, but their logs or subscriptions have not shown that.
  bool is_held = false;    ///< One of the nodes has it, or may have it unseen.
  bool is_counted = true;  ///< It is false if some node lacks a version that the rates do not count.

  /// These lack it because it was written before they and its writer knew each other.
  std::vector<NodeId> behind = {};
  NodeId joiner = kInitiator;  ///< the one of them, or the writer, that came later

  std::vector<NodeId> to_refill = {};  ///< Those of `behind` that must have it once they have rejoined.
};

class RequiredWrites {
 public:
  /// Both must outlive this object.
  RequiredWrites(const ObservedVersions& observed, const NodeLifecycles& lifecycles)
      : observed_(observed), lifecycles_(lifecycles) {}

  Requirement requirement_of(VersionIndex index, NodeId node) const {
    return rule_for(facts_of(index), node).requirement;
  }

  /// Whether the version has a keeper, and has not expired.
  bool is_owed(VersionIndex index) const {
    return !facts_of(index).has_expired() && facts_of(index).has_keeper();
  }

  /// Whether a node of a program that is not durable went down or came back after the write. That node may
  /// have been a relay, so only a control run can show that a lack is a bug.
  bool predates_end(VersionIndex index) const { return facts_of(index).predates_end(); }

  /// Whether the rates and the latencies count the version.
  bool is_counted(VersionIndex index) const { return !predates_end(index) && is_owed(index); }

  /// Whether the version is owned, and its owner went down after the write and has not served it since.
  bool is_orphan(VersionIndex index) const { return facts_of(index).is_orphan(); }

  /// Whether the node has not shown an acknowledged version that it should get, and that was written at
  /// `since` or later.
  bool is_missing_any(NodeId node, Tick since) const;

  NodesMissingWrite of(VersionIndex index, const std::vector<NodeId>& among) const;

  /// Returns those of the nodes that have some duty for the version.
  std::vector<NodeId> bound_among(VersionIndex index, std::vector<NodeId> nodes) const;

  /// Whether each of these nodes has shown the version at some time.
  bool has_reached(VersionIndex index, const std::vector<NodeId>& nodes) const;

  /// Returns the running nodes that have shown the version since their last restart, and still have it.
  std::vector<NodeId> sources_of(VersionIndex index) const;

  /// The scope of the finding that some nodes lack a version. The other side are those that have had it.
  metrics::FindingScope scope_of(VersionIndex index, std::vector<NodeId> missing) const;

  /// Returns what a finding predates if these nodes lack the version.
  metrics::FindingScope::Predates predates(VersionIndex index, const std::vector<NodeId>& missing) const;

 private:
  WriteFacts facts_of(VersionIndex index) const { return {observed_, lifecycles_, index}; }

  const ObservedVersions& observed_;
  const NodeLifecycles& lifecycles_;
};

}  // namespace hearsay::history
