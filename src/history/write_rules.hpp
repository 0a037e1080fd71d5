#pragma once

// Which node must have which write: one ordered list of named rules. The first rule that fits a write and a
// node decides. Sets, maps, rates and the wait for recovery all read that answer. docs/rules/checks.md says
// what they mean for users.

#include <cstdint>
#include <string_view>

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

/// What a rule asks of one node for one write.
enum class Requirement : std::uint8_t {
  none,
  catch_up,  ///< A lack only warns.
  unknown,   ///< No read can show whether the node has the write, and it need not have it.
  show,      ///< The node must have the write, but its log or subscription has not shown that.
  refill,    ///< The node must get the write again once it has rejoined. Until then, a lack only warns.
  have,
};

/// What is known of one write in a run so far.
struct WriteFacts {
  const ObservedVersions& observed;
  const NodeLifecycles& lifecycles;
  VersionIndex index;

  const ObservedVersions::Write& write() const { return observed.write(index); }

  bool has_expired() const { return write().asked < lifecycles.expired_before(); }

  /// Whether the write is owned, and its owner went down after it and has not served it since.
  bool is_orphan() const;

  /// Whether some node has had the write, and no fault was allowed to take it there.
  bool has_keeper() const;

  /// Whether a node of a program that is not durable went down or came back after the write.
  bool predates_end() const { return write().asked < lifecycles.last_gap(); }

  /// Whether the node has the write, and has shown it since it last started.
  bool is_shown(NodeId node) const {
    const ObservedVersions::Trail& trail = observed.trail(index, node);
    return trail.held && (observed.holder(node).shows_all || trail.kept >= lifecycles.of(node).started);
  }

  /// Whether the node runs, has shown the write since its last restart, and still has it.
  bool is_source(NodeId node) const {
    return lifecycles.runs(node) && observed.is_shown_since_kill(index, node);
  }
};

struct WriteRule {
  std::string_view name;
  bool (*fits)(const WriteFacts& facts, NodeId node);
  Requirement requirement;

  /// What came after the write. It decides which excuses may explain a lack.
  metrics::FindingScope::Predates predates = metrics::FindingScope::Predates::nothing;
};

/// Returns the first rule that fits. The last one always does.
const WriteRule& rule_for(const WriteFacts& facts, NodeId node);

}  // namespace hearsay::history
