#include "workload/history.hpp"

#include <algorithm>

namespace hearsay::workload {

void History::asked(NodeId node) {
  writes_.push_back({.node = node});
  trails_.resize(trails_.size() + nodes());
}

void History::acknowledged(Slot slot, Tick now) {
  Write& known = writes_[slot];
  known.acknowledged = std::min(known.acknowledged, now);
  Trail& own = at(slot, known.node);
  own.told = std::min(own.told, now);
}

void History::told(Slot slot, NodeId from, NodeId to, Tick now) {
  writes_[slot].sent |= from != to;
  ++at(slot, from).sends;
  ++at(slot, to).tells;
  Trail& own = at(slot, to);
  if (own.told == kNever && own.told_before == kNever) own.from = from;
  own.told = std::min(own.told, now);
}

void History::dropped(Slot slot, NodeId from, NodeId to, Fate by) {
  writes_[slot].sent |= from != to;
  Trail& own = at(slot, to);
  own.by_several |= own.dropped > 0 && own.by != by;
  own.by = by;
  own.sender = from;
  ++own.dropped;
}

void History::refused(Slot slot, NodeId from, NodeId to) {
  writes_[slot].sent |= from != to;
  ++at(slot, to).refused;
  at(slot, to).sender = from;
}

void History::killed(NodeId node, bool wiped, Tick now) {
  lives_[node].killed = now;
  lives_[node].wiped = wiped;
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = at(slot, node);
    own.held = false;
    if (own.told_before == kNever && own.told != kNever) own.killed = now;
    own.told_before = std::min(own.told_before, own.told);
    own.told = kNever;
    if (own.lacked == kNever) own.kept = kNever;
  }
}

void History::read(NodeId node, const std::vector<Version>& held, Tick now) {
  for (Slot slot = 0; slot < versions(); ++slot) at(slot, node).held = false;
  for (const Version version : held)
    if (is_version(version)) at(static_cast<Slot>(version - 1), node).held = true;
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = at(slot, node);
    const bool was_told = own.first() != kNever;
    if (own.held) {
      own.seen = std::min(own.seen, now);
      own.kept = now;
      own.lacked = kNever;
    } else if (was_told) {
      own.lacked = std::min(own.lacked, now);
    }
  }
}

bool History::complete(const std::vector<NodeId>& nodes) const {
  for (Slot slot = 0; slot < versions(); ++slot)
    if (is_acknowledged(slot) &&
        !std::ranges::all_of(nodes, [&](NodeId node) { return trail(slot, node).held; }))
      return false;
  return true;
}

}  // namespace hearsay::workload
