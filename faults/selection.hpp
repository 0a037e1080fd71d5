#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/bits.hpp"
#include "base/ids.hpp"
#include "base/random.hpp"
#include "faults/fault.hpp"
#include "scenario/selector.hpp"

namespace hearsay::faults {

/// The nodes that a fault's selector selects. A random selector is drawn anew for each opening of the fault's
/// window, keyed by (fault, field, opening). The draw ranks all nodes and selects the first ones. So a
/// greater count includes all nodes of a smaller one. A random group is keyed by its name alone.
class NodeSelection {
 public:
  /// A selector of the fault of `context`; `field` is the name of the parameter.
  NodeSelection(const scenario::Selector& selector, const Context& context, std::string_view field);

  /// Whether all nodes and the initiator are always selected.
  bool everyone() const { return selector_.kind == scenario::Selector::Kind::all; }

  /// Whether `node` is selected in this opening. `node` may be kInitiator.
  bool matches(NodeId node, std::uint64_t opening);

  /// Clears marks[i] if nodes[i] is not selected in this opening.
  void mark(std::span<const NodeId> nodes, std::uint64_t opening, std::span<std::uint8_t> marks);

  /// The nodes that are selected in this opening, ascending.
  std::vector<NodeId> nodes(std::uint64_t opening);

  /// The nodes that can stand in for selected ones, by their rank in this opening. Only a selector that is
  /// drawn anew has any.
  std::vector<NodeId> substitutes(std::uint64_t opening);

  /// From now on, a drawn node that both select gives way to a substitute, as long as there is one. If both
  /// are drawn, `other` keeps its draw.
  static void keep_apart(NodeSelection& yielding, NodeSelection& other);

  /// The number of nodes that a random selector with this count or share draws.
  std::uint32_t size(std::uint32_t count, double share) const;

 private:
  void resolve(std::uint64_t opening);
  void replace_avoided(std::uint64_t opening);
  void draw(const RandomKey& key, std::uint32_t count, std::span<const scenario::Avoided> avoids);
  void draw(const RandomKey& key, std::uint32_t count);
  bool draw(const RandomKey& key, std::uint32_t count, double margin);

  scenario::Selector selector_;
  RandomKey key_;
  std::uint64_t seed_;
  NodeId nodes_;
  BitSet chosen_;
  std::shared_ptr<NodeSelection> avoided_;
  std::uint64_t resolved_;  // the opening that `chosen_` belongs to
};

/// The senders and the receivers of a fault on messages. A random end avoids the other one, if that is random
/// or a single node. A wider fixed end leaves links to hit anyway.
struct LinkEnds {
  explicit LinkEnds(const Context& context);

  NodeSelection from;
  NodeSelection to;
};

}  // namespace hearsay::faults
