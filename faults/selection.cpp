#include "faults/selection.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <tuple>
#include <utility>

#include "base/wide.hpp"

namespace hearsay::faults {
namespace {

constexpr std::uint64_t kNoOpening = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t kLastRank = std::numeric_limits<std::uint64_t>::max();

/// Packs the last eight characters of `text` into an integer, for use in a random key.
std::uint64_t fold(std::string_view text) {
  std::uint64_t folded = 0;
  for (const char letter : text) folded = folded << 8 | static_cast<unsigned char>(letter);
  return folded;
}

/// Calls `each` with every node and its rank: a random 64-bit number derived from `key`.
template <typename Each>
void rank(const RandomKey& key, NodeId nodes, Each each) {
  constexpr NodeId kBatchSize = 256;
  using Column = std::array<std::uint32_t, kBatchSize>;
  constexpr Column kNone = {};
  Column ids;
  std::array<Column, 2> drawn;
  for (NodeId first = 0; first < nodes; first += kBatchSize) {
    const NodeId count = std::min(kBatchSize, nodes - first);
    for (NodeId i = 0; i < count; ++i) ids[i] = first + i;
    key.blocks(count, ids.data(), kNone.data(), 0, 0, {drawn[0].data(), drawn[1].data(), nullptr, nullptr});
    for (NodeId i = 0; i < count; ++i) each(first + i, std::uint64_t{drawn[0][i]} << 32 | drawn[1][i]);
  }
}

HEARSAY_WIDE bool any_initiator(const NodeId* nodes, std::size_t count) {
  std::uint32_t any = 0;
  for (std::size_t i = 0; i < count; ++i) any |= nodes[i] == kInitiator ? 1 : 0;
  return any != 0;
}

/// Returns the threshold below which the fraction `share` of all possible ranks lies.
std::uint64_t rank_of(double share) {
  if (share <= 0) return 0;
  return share < 1 ? static_cast<std::uint64_t>(std::ldexp(share, 64)) : kLastRank;
}

}  // namespace

NodeSelection::NodeSelection(const scenario::Selector& selector, const Context& context,
                             std::string_view field)
    : selector_(selector),
      key_(context.key.with(fold(field))),
      seed_(context.seed),
      nodes_(context.nodes),
      chosen_(context.nodes),
      resolved_(kNoOpening) {}

bool NodeSelection::matches(NodeId node, std::uint64_t opening) {
  if (everyone()) return true;
  if (node == kInitiator) return selector_.kind == scenario::Selector::Kind::initiator;
  resolve(opening);
  return chosen_.test(node);
}

// The loop for ordinary nodes has no branch, since random receivers would defeat branch prediction.
void NodeSelection::mark(std::span<const NodeId> nodes, std::uint64_t opening,
                         std::span<std::uint8_t> marks) {
  if (everyone()) return;
  if (any_initiator(nodes.data(), nodes.size())) {
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (!matches(nodes[i], opening)) marks[i] = 0;
    return;
  }
  resolve(opening);
  for (std::size_t i = 0; i < nodes.size(); ++i)
    marks[i] = static_cast<std::uint8_t>(marks[i] & static_cast<std::uint8_t>(chosen_.test(nodes[i])));
}

std::vector<NodeId> NodeSelection::nodes(std::uint64_t opening) {
  std::vector<NodeId> meant;
  for (NodeId node = 0; node < nodes_; ++node)
    if (matches(node, opening)) meant.push_back(node);
  return meant;
}

void NodeSelection::resolve(std::uint64_t opening) {
  if (!selector_.drawn_anew()) opening = 0;
  if (resolved_ == opening) return;
  resolved_ = opening;
  chosen_ = BitSet(nodes_);
  for (const scenario::NodeRange range : selector_.ranges)
    for (NodeId node = range.first; node <= range.last; ++node) chosen_.set(node);
  for (const scenario::RandomGroup& group : selector_.groups)
    draw(RandomKey(seed_, "group " + group.name), size(group.count, group.share), group.avoids);
  if (selector_.drawn_anew())
    draw(key_.with(opening), size(selector_.count, selector_.share), selector_.avoids);
  if (selector_.drawn_anew() && avoided_) replace_avoided(opening);
}

void NodeSelection::replace_avoided(std::uint64_t opening) {
  std::vector<NodeId> shared = avoided_->nodes(opening);
  std::erase_if(shared, [this](NodeId node) { return !chosen_.test(node); });
  if (shared.empty()) return;
  for (const NodeId node : substitutes(opening))
    if (!shared.empty() && !avoided_->matches(node, opening)) {
      chosen_.set(node);
      chosen_.clear(shared.back());
      shared.pop_back();
    }
}

void NodeSelection::keep_apart(NodeSelection& yielding, NodeSelection& other) {
  if (yielding.everyone() || other.everyone()) return;
  if (yielding.selector_.drawn_anew())
    yielding.avoided_ = std::make_shared<NodeSelection>(other);
  else if (other.selector_.drawn_anew())
    other.avoided_ = std::make_shared<NodeSelection>(yielding);
}

LinkEnds::LinkEnds(const Context& context)
    : from(context.rule.from, context, "from"), to(context.rule.to, context, "to") {
  const scenario::Fault& rule = context.rule;
  if ((rule.from.random() && rule.to.random()) || rule.from.is_one_node() || rule.to.is_one_node())
    NodeSelection::keep_apart(from, to);
}

std::vector<NodeId> NodeSelection::substitutes(std::uint64_t opening) {
  if (!selector_.drawn_anew()) return {};
  resolve(opening);
  std::vector<std::pair<std::uint64_t, NodeId>> ranked;
  rank(key_.with(opening), nodes_, [&](NodeId node, std::uint64_t its_rank) {
    if (!chosen_.test(node)) ranked.emplace_back(its_rank, node);
  });
  std::ranges::sort(ranked);
  std::vector<NodeId> all;
  all.reserve(ranked.size());
  for (const auto& [place, node] : ranked) all.push_back(node);
  return all;
}

std::uint32_t NodeSelection::size(std::uint32_t count, double share) const {
  if (count != 0) return count;
  return static_cast<std::uint32_t>(std::max(1L, std::lround(share * nodes_)));
}

void NodeSelection::draw(const RandomKey& key, std::uint32_t count,
                         std::span<const scenario::Avoided> avoids) {
  if (avoids.empty()) return draw(key, count);
  std::vector<std::tuple<bool, std::uint64_t, NodeId>> ranked;
  rank(key, nodes_, [&](NodeId node, std::uint64_t its_rank) { ranked.emplace_back(false, its_rank, node); });
  for (const scenario::Avoided& each : avoids) {
    scenario::Fault owner = {};
    owner.name = each.fault;
    for (const NodeId node : NodeSelection(*each.nodes, context_of(owner, seed_, nodes_), "nodes").nodes(0))
      std::get<bool>(ranked[node]) = true;
  }
  std::ranges::sort(ranked);
  for (const auto& each : std::span(ranked).first(count)) chosen_.set(std::get<NodeId>(each));
}

// Selects the `count` nodes with the lowest ranks. Storing all ranks would take more memory than the rest of
// a large cluster. So this only stores and sorts the ranks near the expected cut-off, and retries with a
// wider margin in the rare case that the true cut-off is further away.
void NodeSelection::draw(const RandomKey& key, std::uint32_t count) {
  constexpr double kDeviations = 7;
  double margin = kDeviations * std::sqrt(count) + 1;
  while (!draw(key, count, margin)) margin *= 2;
}

/// Selects the `count` nodes with the lowest ranks, provided that the cut-off is within `margin` places of
/// its expected position. Otherwise does nothing, and returns false.
bool NodeSelection::draw(const RandomKey& key, std::uint32_t count, double margin) {
  const std::uint64_t sure = rank_of((count - margin) / nodes_);
  const std::uint64_t possible = rank_of((count + margin) / nodes_);
  BitSet chosen = chosen_;
  std::uint32_t left = count;
  std::vector<std::pair<std::uint64_t, NodeId>> borderline;
  rank(key, nodes_, [&](NodeId node, std::uint64_t rank) {
    chosen.set_if(rank < sure, node);
    left -= rank < sure ? 1 : 0;
    if (rank >= sure && rank <= possible) borderline.emplace_back(rank, node);
  });
  if (left > borderline.size()) return false;  // Also true if `left` has wrapped around below 0.
  std::ranges::sort(borderline);
  for (const auto& [rank, node] : std::span(borderline).first(left)) chosen.set(node);
  chosen_ = std::move(chosen);
  return true;
}

}  // namespace hearsay::faults
