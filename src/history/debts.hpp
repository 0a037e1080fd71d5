#pragma once

// Which versions a node owes in a cluster that changes. It owes those that a survivor has, and that were
// written while it was a member.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/holdings.hpp"
#include "history/lives.hpp"

namespace hearsay::history {

/// Which of some nodes lack a version. `sure` has only those that must have it.
struct Debt : Holdings::Lack {
  bool is_owed = true;  ///< false: all that had it are gone, it has expired, it is an orphan, or the program
                        ///< is not durable

  /// These lack it because it was written before they and its writer knew each other.
  std::vector<NodeId> behind = {};
  NodeId newcomer = kInitiator;  ///< the one of them, or the writer, that came later

  /// These are in `sure` only because the writer has not noticed their restart.
  std::vector<NodeId> unnoticed = {};
};

class Debts {
 public:
  /// Both must outlive this object.
  Debts(const Holdings& holdings, const Lives& lives) : holdings_(holdings), lives_(lives) {}

  /// Whether any node owes the version.
  bool is_owed(Slot slot) const;

  /// Whether the version is owned, and its owner went down after the write and has not served it since.
  bool is_orphan(Slot slot) const;

  /// Whether the node lacks an acknowledged version that is owed, and was written at `since` or later.
  bool lacks_any(NodeId node, Tick since) const;

  Debt of(Slot slot, const std::vector<NodeId>& among) const;

  /// Whether each of these nodes has shown the version at some time.
  bool has_reached(Slot slot, const std::vector<NodeId>& nodes) const;

  /// Returns the running nodes that have shown the version since their last restart, and still have it.
  std::vector<NodeId> sources_of(Slot slot) const;

  /// The scope of the finding that some nodes lack a version. The other side are those that have had it.
  metrics::Scope scope_of(Slot slot, std::vector<NodeId> lacking) const;

 private:
  bool is_older(Slot slot, NodeId reader, NodeId newcomer) const;
  bool is_shut_out(NodeId newcomer, bool as_reader) const;
  bool shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const;

  const Holdings& holdings_;
  const Lives& lives_;
};

}  // namespace hearsay::history
