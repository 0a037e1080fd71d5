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

/// Resolves a selector of a fault to concrete nodes.
///
/// A random selector is drawn anew for each opening of the fault's window, with the random key (fault, field,
/// opening). The draw gives each node a random rank, and selects the lowest ranks. So a greater count
/// includes all nodes of a smaller one. A selector may also refer to a named random set of nodes
/// (`scenario::RandomGroup`). Its draw depends only on the seed and its name, so all faults get the same
/// nodes for it.
class NodeSelection {
 public:
  /// `selector` belongs to the fault in `context`. `field` is the name of its parameter.
  NodeSelection(const scenario::Selector& selector, const Context& context, std::string_view field);

  /// Whether all nodes and the initiator are always selected.
  bool everyone() const { return selector_.kind == scenario::Selector::Kind::all; }

  /// Whether `node` is selected in this opening. `node` may be `kInitiator`.
  bool matches(NodeId node, std::uint64_t opening);

  /// Clears `marks[i]` if `nodes[i]` is not selected in this opening.
  void mark(std::span<const NodeId> nodes, std::uint64_t opening, std::span<std::uint8_t> marks);

  /// The nodes that are selected in this opening, ascending.
  std::vector<NodeId> nodes(std::uint64_t opening);

  /// Returns the unselected nodes in the order of their ranks, to replace selected nodes that cannot be used.
  /// Empty unless the selector is drawn anew for each opening.
  std::vector<NodeId> substitutes(std::uint64_t opening);

  /// Makes two selections avoid each other: from now on, a randomly drawn node that both select is replaced
  /// by a substitute, as long as there is one. If both selections are random, only `yielding` changes.
  static void keep_apart(NodeSelection& yielding, NodeSelection& other);

  /// The number of nodes that a random selector draws: `count`, or if that is 0, the fraction `share` of all
  /// nodes, but at least one.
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
  std::uint64_t resolved_;  // The opening for which `chosen_` was computed.
};

/// The senders (`from`) and the receivers (`to`) that a message fault selects. If one of the two is random,
/// and the other is random or a single node, the random draw avoids the other's nodes. Otherwise both might
/// select the same node, and the fault would match only that node's messages to itself. That cannot happen if
/// one of them lists several nodes.
struct LinkEnds {
  explicit LinkEnds(const Context& context);

  NodeSelection from;
  NodeSelection to;
};

}  // namespace hearsay::faults
