#include "history/holdings.hpp"

#include <utility>
#include <variant>

namespace hearsay::history {

void Holdings::observe(const Record& record) {
  if (const auto* message = std::get_if<Message>(&record)) return take(*message);
  if (const auto* operation = std::get_if<Operation>(&record)) return take(*operation);
  if (const auto* sample = std::get_if<Sample>(&record)) return take(*sample);
  if (const auto* change = std::get_if<NodeChange>(&record)) return take(*change);
  if (const auto* follows = std::get_if<Subscription>(&record))
    holders_[follows->node].blind_until = follows->since;
  if (const auto* silence = std::get_if<Silence>(&record);
      silence != nullptr && silence->about == Silence::About::versions)
    holders_[silence->node].blind_until = kNever;
  if (enters(record, Phase::load)) begin();
}

/// Times begin anew.
void Holdings::begin() {
  for (Holder& holder : holders_) holder = {.shows_all = holder.shows_all};
}

void Holdings::take(const Operation& operation) {
  if (!operation.writes() || operation.purpose != Purpose::load) return;
  if (operation.result == Operation::Result::open) {
    writes_.push_back({.node = operation.node,
                       .value = operation.value,
                       .asked = operation.invoked,
                       .key = operation.key,
                       .deletes = operation.deletes});
    shown_in_.push_back(0);
    trails_.resize(trails_.size() + nodes());
  }
  if (operation.result != Operation::Result::ok) return;
  const auto slot = static_cast<Slot>(operation.version - 1);
  writes_[slot].acknowledged = operation.completed;
  ++acknowledged_;
  Trail& own = at(slot, operation.node);
  own.had = std::min(own.had, operation.completed);
  for (NodeId node = 0; node < nodes(); ++node)
    holders_[node].acknowledged += trail(slot, node).held ? 1U : 0U;
}

void Holdings::set_held(Slot slot, NodeId node, bool held) {
  if (std::exchange(at(slot, node).held, held) == held) return;
  const auto count = [held](Slot& number) { held ? ++number : --number; };
  count(holders_[node].held);
  if (held) held_[node].push_back(slot);
  if (is_acknowledged(slot)) count(holders_[node].acknowledged);
}

void Holdings::show(Slot slot, const Sample& sample) {
  Trail& own = at(slot, sample.node);
  if (own.seen == kNever) {
    own.seen = sample.at;
    own.unseen = std::max(sample.unchanged_until, writes_[slot].asked);
  }
  change_.is_news |= !own.held;
  if (!is_shown_since_kill(slot, sample.node)) own.changed = sample.at;
  if (own.lacked != kNever) change_.regained[slot] = own.lacked;
  own.had = std::min(own.had, sample.at);
  own.kept = std::max(sample.asked, own.seen);
  own.lacked = kNever;
  set_held(slot, sample.node, true);
}

void Holdings::take(const Sample& sample) {
  change_ = {};
  if (sample.is_late) return;
  for (const Slot slot : sample.versions) show(slot, sample);
  if (!sample.is_whole) return;
  holders_[sample.node].shows_all = true;
  ++samples_;
  for (const Slot slot : sample.versions) shown_in_[slot] = samples_;
  for (const Slot slot : std::exchange(held_[sample.node], sample.versions)) {
    if (shown_in_[slot] == samples_ || !trail(slot, sample.node).held) continue;
    change_.lost = std::min(change_.lost.value_or(slot), slot);
    at(slot, sample.node).lacked = at(slot, sample.node).changed = sample.at;
    set_held(slot, sample.node, false);
  }
}

void Holdings::take(const NodeChange& change) {
  if (!change.goes_down()) return;
  Holder& holder = holders_[change.node];
  for (Slot slot = 0; slot < versions(); ++slot) {
    if (holder.shows_all) set_held(slot, change.node, false);
    if (Trail& own = at(slot, change.node); change.is_killed() && own.had != kNever)
      own.killed = std::min(own.killed, change.at);
  }
  if (!change.is_killed()) return;
  holder.killed = change.at;
  holder.wiped = change.what == NodeChange::What::wiped;
}

void Holdings::take(const Message& message) {
  if (message.what == Message::What::sent) {
    const bool is_direct = message.from != kInitiator && message.to != kInitiator;
    are_all_direct_ &= is_direct;
    if (is_direct) holders_[message.from].sent = message.at;
    doubts_hints_ |= message.is_doubtful;
    share_messages_ |= message.told.size() > 1;
    return;
  }
  const bool arrives = message.what == Message::What::delivered;
  if (!arrives) holders_[message.to].missed = message.at;
  for (const Slot slot : message.told) {
    writes_[slot].sent |= message.from != message.to;
    Trail& own = at(slot, message.to);
    if (arrives) {
      own.is_told_again = own.told != kNever;
      if (own.told == kNever) own.from = message.from;
      own.told = std::min(own.told, message.at);
      own.told_last = message.at;
      continue;
    }
    own.sender = message.from;
    own.missed = message.at;
    if (message.what == Message::What::refused) {
      ++own.refused;
      continue;
    }
    own.by_several |= own.dropped > 0 && own.by != message.by;
    own.by = message.by;
    ++own.dropped;
  }
}

bool Holdings::lacks_any(NodeId node, Tick since) const {
  if (holders_[node].acknowledged == acknowledged_) return false;
  if (since <= 0) return true;
  for (Slot slot = versions(); slot > 0 && writes_[slot - 1].asked >= since; --slot)
    if (is_acknowledged(slot - 1) && !trail(slot - 1, node).held) return true;
  return false;
}

Holdings::Lack Holdings::lack_of(Slot slot, const std::vector<NodeId>& among) const {
  Lack lack;
  for (const NodeId node : among)
    if (trail(slot, node).held)
      lack.is_held = true;
    else if (writes_[slot].asked < holders_[node].blind_until)
      lack.unsure = node;
    else
      lack.sure.push_back(node);
  return lack;
}

bool Holdings::hints_fit() const {
  if (doubts_hints_) return false;
  for (Slot slot = 0; slot < versions(); ++slot)
    for (NodeId node = 0; node < nodes(); ++node)
      if (node != writes_[slot].node && trail(slot, node).told > trail(slot, node).seen) return false;
  return std::ranges::any_of(writes_, &Write::sent);
}

}  // namespace hearsay::history
