#pragma once

#include <cstdint>
#include <vector>

#include "faults/fault.hpp"
#include "faults/limit.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {

/// Base class of the faults that affect nodes for as long as their window is open, such as `pause`. It
/// selects the nodes at each opening, whether they are up or down.
class LastingFault : public NodeFault {
 public:
  /// `key` is the parameter that selects the nodes.
  explicit LastingFault(const Context& context, std::string_view key = "nodes");

  Tick next() const final;
  void heal(Tick now, NodeControl& control) final;
  std::uint64_t act(Tick now, NodeControl& control) final;
  std::uint64_t count_affected() const final { return acted_; }

 protected:
  /// Ends the effect on one node before the window closes.
  void release(NodeId node, NodeControl& control) {
    if (std::erase(affected_, node) > 0) end(node, control);
  }

 private:
  virtual void begin(NodeId node, NodeControl& control) = 0;
  virtual void end(NodeId node, NodeControl& control) = 0;

  Tick next_opening() const { return limit_.spent() ? kNever : window_.begin(opening_); }

  Window window_;
  NodeSelection nodes_;
  NodeLimit limit_;
  std::uint64_t opening_;         // The number of the next opening.
  Tick closes_ = kNever;          // When the current opening ends, or `kNever`.
  std::vector<NodeId> affected_;  // The nodes that the fault affects now.
  std::uint64_t acted_ = 0;       // How many of the selected nodes were up when the window opened.
};

}  // namespace hearsay::faults
