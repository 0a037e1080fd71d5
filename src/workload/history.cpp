#include "workload/history.hpp"

#include <algorithm>

namespace hearsay::workload {

void History::asked(NodeId node, Tick now) {
  writes_.push_back({.node = node, .asked = now});
  trails_.resize(trails_.size() + nodes());
}

void History::acknowledged(Slot slot, Tick now) {
  writes_[slot].acknowledged = now;
  ++acknowledged_;
  Trail& own = at(slot, writes_[slot].node);
  own.had = std::min(own.had, now);
  for (NodeId node = 0; node < nodes(); ++node) lives_[node].acknowledged += trail(slot, node).held ? 1U : 0U;
}

void History::killed(NodeId node, bool wiped, Tick now) {
  Life& life = lives_[node];
  life = {.killed = now, .wiped = wiped, .sent = life.sent, .missed = life.missed};
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = at(slot, node);
    own.held = false;
    if (own.had != kNever) own.killed = std::min(own.killed, now);
    if (own.lacked == kNever) own.kept = kNever;
  }
}

History::Change History::read(NodeId node, const std::vector<bool>& held, Tick unseen, Tick asked, Tick now) {
  Change change;
  Life& life = lives_[node];
  life.held = life.acknowledged = 0;
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = at(slot, node);
    if (!held[slot]) {
      if (own.held && !change.lost) change.lost = slot;
      if (own.kept != kNever) own.lacked = std::min(own.lacked, now);
      own.held = false;
      continue;
    }
    if (own.seen == kNever) {
      own.seen = now;
      own.unseen = std::max(unseen, writes_[slot].asked);
    }
    change.is_news |= !own.held;
    own.held = true;
    own.had = std::min(own.had, now);
    own.kept = std::max(asked, own.seen);
    own.lacked = kNever;
    ++life.held;
    life.acknowledged += is_acknowledged(slot) ? 1U : 0U;
  }
  return change;
}

void History::told(Slot slot, NodeId from, NodeId to, Tick now) {
  writes_[slot].sent |= from != to;
  Trail& own = at(slot, to);
  if (own.told == kNever) own.from = from;
  own.told = std::min(own.told, now);
  own.told_last = now;
}

History::Trail& History::miss(Slot slot, NodeId from, NodeId to, Tick now) {
  writes_[slot].sent |= from != to;
  Trail& own = at(slot, to);
  own.sender = from;
  own.missed = now;
  return own;
}

void History::dropped(Slot slot, NodeId from, NodeId to, Fate by, Tick now) {
  Trail& own = miss(slot, from, to, now);
  own.by_several |= own.dropped > 0 && own.by != by;
  own.by = by;
  ++own.dropped;
}

void History::refused(Slot slot, NodeId from, NodeId to, Tick now) { ++miss(slot, from, to, now).refused; }

bool History::hints_fit() const {
  if (doubts_hints_) return false;
  for (Slot slot = 0; slot < versions(); ++slot)
    for (NodeId node = 0; node < nodes(); ++node)
      if (node != writes_[slot].node && trail(slot, node).told > trail(slot, node).seen) return false;
  return std::ranges::any_of(writes_, &Write::sent);
}

}  // namespace hearsay::workload
