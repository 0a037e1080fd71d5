#pragma once

#include <cstdint>

#include "faults/fault.hpp"
#include "faults/limit.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {

/// Base class of the faults that act once on each selected node whenever their window opens, such as `kill`.
class MomentaryFault : public NodeFault {
 public:
  explicit MomentaryFault(const Context& context)
      : window_(context.rule.window),
        nodes_(context.rule.get<scenario::Selector>("nodes"), context, "nodes"),
        limit_(context.rule.limit),
        opening_(window_.first_from(context.since)) {}

  Tick next() const override { return next_opening(); }

  std::uint64_t act(Tick now, NodeControl& control) final {
    std::uint64_t hits = 0;
    const auto try_node = [&](NodeId node) {
      if (limit_.spent() || !hit(node, now, control)) return;
      limit_.count();
      note_victim(node);
      ++hits;
    };
    for (; next_opening() <= now; ++opening_) {
      const std::vector<NodeId> chosen = nodes_.nodes(opening_);
      const std::uint64_t wanted = hits + chosen.size();
      for (const NodeId node : chosen) try_node(node);
      if (hits == wanted || limit_.spent() || !takes_substitutes()) continue;
      for (const NodeId node : nodes_.substitutes(opening_))
        if (hits < wanted) try_node(node);
    }
    return hits;
  }

 protected:
  Tick next_opening() const { return limit_.spent() ? kNever : window_.begin(opening_); }
  std::uint64_t opening() const { return opening_; }

 private:
  /// Acts on one node. Returns false if that had no effect, for example because the node is already down.
  virtual bool hit(NodeId node, Tick now, NodeControl& control) = 0;

  /// Whether another node is drawn in place of a randomly selected node that cannot be hit.
  virtual bool takes_substitutes() const { return false; }

  Window window_;
  NodeSelection nodes_;
  NodeLimit limit_;
  std::uint64_t opening_;  // The number of the next opening.
};

}  // namespace hearsay::faults
