#pragma once

// Decides which node must have which write, by one ordered list of named rules. The first rule that matches a
// write and a node decides. The checks of sets and maps, the rates, and the wait for recovery all use this
// result. docs/rules/checks.md describes the rules for users.

#include <cstdint>
#include <string_view>

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

/// What a rule requires of one node for one write.
enum class Requirement : std::uint8_t {
  none,
  catch_up,  ///< The node should get the write, but a missing write only warns.
  unknown,   ///< No read can show whether the node has the write, and it need not have it.
  show,      ///< The node must have the write, but its log or subscription has not shown that.
  refill,  ///< The node must get the write back once it has rejoined. Until then, a missing write only warns.
  have,
};

/// What the run has shown about one write so far.
struct WriteFacts {
  const ObservedVersions& observed;
  const NodeLifecycles& lifecycles;
  VersionIndex index;

  const ObservedVersions::Write& write() const { return observed.write(index); }

  bool has_expired() const { return write().asked < lifecycles.expired_before(); }

  /// Whether the write is an orphan: with `owned = true`, the node that accepted it went down afterwards, and
  /// does not serve it now.
  bool is_orphan() const;

  /// Whether some node had to keep the write: the node has had it, and no fault has legitimately destroyed
  /// that copy.
  bool has_keeper() const;

  /// Whether the program is not durable, and a node went down or came back after the write.
  bool predates_end() const { return write().asked < lifecycles.last_gap(); }

  /// Whether `node` has the write, and has shown it since it last started.
  bool is_shown(NodeId node) const {
    const ObservedVersions::Trail& trail = observed.trail(index, node);
    return trail.held &&
           (observed.holder(node).reads_are_complete || trail.kept >= lifecycles.of(node).started);
  }

  /// Whether `node` is running, has shown the write since its last restart, and still has it.
  bool is_source(NodeId node) const {
    return lifecycles.runs(node) && observed.is_shown_since_kill(index, node);
  }
};

struct WriteRule {
  std::string_view name;
  bool (*fits)(const WriteFacts& facts, NodeId node);
  Requirement requirement;

  /// The event that came after the write and makes this rule match, such as a wipe of the node. It decides
  /// which tolerances may explain a missing write.
  metrics::FindingScope::Predates predates = metrics::FindingScope::Predates::nothing;
};

/// Returns the first rule that matches. The last rule matches everything.
const WriteRule& rule_for(const WriteFacts& facts, NodeId node);

}  // namespace hearsay::history
