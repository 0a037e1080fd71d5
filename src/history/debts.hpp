#pragma once

// Which versions a node owes in a cluster that changes. It owes those that a survivor has, and that were
// written while it was a member.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/holdings.hpp"
#include "history/lives.hpp"

namespace hearsay::history {

/// Which of some nodes lack a version, and why that may be no failure.
struct Debt : Holdings::Lack {
  enum class Excuse : std::uint8_t {
    none,
    not_owed,  ///< all that had it are gone, or the program is not durable
    older,     ///< it was written before the two nodes knew each other
    outside,   ///< a node stays outside, which it may
    power,     ///< a loss of power took data
  };

  Excuse excuse = Excuse::none;  ///< of `excused`, who are not among `sure`
  std::vector<NodeId> excused = {};
  NodeId cause = kInitiator;  ///< the node whose life is the excuse

  bool is_judged() const { return !sure.empty() || (!unsure && excuse == Excuse::none); }
};

class Debts {
 public:
  /// Both must outlive this object.
  Debts(const Holdings& holdings, const Lives& lives) : holdings_(holdings), lives_(lives) {}

  /// Whether any node owes the version.
  bool is_owed(Slot slot) const;

  /// Whether the node lacks an acknowledged version that is owed, and was written at `since` or later.
  bool lacks_any(NodeId node, Tick since) const;

  Debt of(Slot slot, const std::vector<NodeId>& among) const;

 private:
  std::optional<NodeId> power_that_excuses(Slot slot, const std::vector<NodeId>& lacking) const;
  bool is_older(Slot slot, NodeId reader, NodeId newcomer) const;
  bool is_shut_out(NodeId newcomer, bool as_reader) const;
  bool shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const;

  const Holdings& holdings_;
  const Lives& lives_;
};

}  // namespace hearsay::history
