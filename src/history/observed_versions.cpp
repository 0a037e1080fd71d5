#include "history/observed_versions.hpp"

#include <utility>
#include <variant>

namespace hearsay::history {

void ObservedVersions::observe(const HistoryEvent& record) {
  if (const auto* message = std::get_if<Message>(&record)) return take(*message);
  if (const auto* operation = std::get_if<Operation>(&record)) return take(*operation);
  if (const auto* sample = std::get_if<Sample>(&record)) return take(*sample);
  if (const auto* change = std::get_if<NodeChange>(&record)) return take(*change);
  if (const auto* follows = std::get_if<Subscription>(&record))
    holders_[follows->node].unobserved_until = follows->since;
  if (const auto* silence = std::get_if<Silence>(&record);
      silence != nullptr && silence->about == Silence::About::versions)
    holders_[silence->node].unobserved_until = kNever;
  if (enters(record, Phase::load)) begin();
}

/// Resets the state of each node when the load begins, since times restart at 0.
void ObservedVersions::begin() {
  for (Holder& holder : holders_) holder = {.reads_are_complete = holder.reads_are_complete};
}

void ObservedVersions::take(const Operation& operation) {
  if (!operation.writes() || operation.purpose != Purpose::load) return;
  if (operation.result == Operation::Result::open) {
    writes_.push_back({.node = operation.node,
                       .value = operation.value,
                       .asked = operation.invoked,
                       .key = operation.key,
                       .deletes = operation.deletes,
                       .name = operation.name});
    shown_in_.push_back(0);
    trails_.resize(trails_.size() + nodes());
  }
  if (operation.result != Operation::Result::ok) return;
  const auto index = static_cast<VersionIndex>(operation.version - 1);
  writes_[index].acknowledged = operation.completed;
  ++acknowledged_;
  Trail& own = at(index, operation.node);
  own.had = std::min(own.had, operation.completed);
  for (NodeId node = 0; node < nodes(); ++node)
    holders_[node].acknowledged += trail(index, node).held ? 1U : 0U;
}

void ObservedVersions::set_held(VersionIndex index, NodeId node, bool held) {
  if (std::exchange(at(index, node).held, held) == held) return;
  const auto count = [held](VersionIndex& number) { held ? ++number : --number; };
  count(holders_[node].held);
  if (held) held_[node].push_back(index);
  if (is_acknowledged(index)) count(holders_[node].acknowledged);
}

void ObservedVersions::show(VersionIndex index, const Sample& sample) {
  Trail& own = at(index, sample.node);
  if (own.seen == kNever) {
    own.seen = sample.at;
    own.absent_until = std::max(sample.unchanged_until, writes_[index].asked);
  }
  change_.is_news |= !own.held;
  if (!is_shown_since_kill(index, sample.node)) own.changed = sample.at;
  if (own.missing_at != kNever) change_.regained[index] = own.missing_at;
  own.had = std::min(own.had, sample.at);
  own.kept = std::max(sample.asked, own.seen);
  own.missing_at = kNever;
  set_held(index, sample.node, true);
}

void ObservedVersions::take(const Sample& sample) {
  change_ = {};
  if (sample.is_late) return;
  ++samples_;
  for (const VersionIndex index : sample.versions) {
    show(index, sample);
    has_repeats_ |= std::exchange(shown_in_[index], samples_) == samples_;
  }
  if (!sample.is_complete) return;
  holders_[sample.node].reads_are_complete = true;
  for (const VersionIndex index : std::exchange(held_[sample.node], sample.versions)) {
    if (shown_in_[index] == samples_ || !trail(index, sample.node).held) continue;
    change_.lost = std::min(change_.lost.value_or(index), index);
    at(index, sample.node).missing_at = at(index, sample.node).changed = sample.at;
    set_held(index, sample.node, false);
  }
}

void ObservedVersions::take(const NodeChange& change) {
  if (!change.goes_down()) return;
  Holder& holder = holders_[change.node];
  for (VersionIndex index = 0; index < versions(); ++index) {
    if (holder.reads_are_complete) set_held(index, change.node, false);
    if (Trail& own = at(index, change.node); change.is_killed() && own.had != kNever)
      own.killed = std::min(own.killed, change.at);
  }
  if (!change.is_killed()) return;
  holder.killed = change.at;
  holder.wiped = change.what == NodeChange::Type::wiped;
}

void ObservedVersions::take(const Message& message) {
  if (message.what == Message::Type::sent) {
    const bool is_direct = message.from != kInitiator && message.to != kInitiator;
    are_all_direct_ &= is_direct;
    if (is_direct) holders_[message.from].sent = message.at;
    distrusts_hints_ |= message.is_ambiguous;
    share_messages_ |= message.carried.size() > 1;
    return;
  }
  const bool arrives = message.what == Message::Type::delivered;
  if (!arrives) holders_[message.to].missed = message.at;
  for (const VersionIndex index : message.carried) {
    writes_[index].sent |= message.from != message.to;
    Trail& own = at(index, message.to);
    if (arrives) {
      own.is_sent_again = own.first_sent_at != kNever;
      if (own.first_sent_at == kNever) own.from = message.from;
      own.first_sent_at = std::min(own.first_sent_at, message.at);
      own.last_sent_at = message.at;
      continue;
    }
    own.missed = message.at;
    if (message.what == Message::Type::refused) {
      ++own.refused;
      continue;
    }
    own.by_several |= own.dropped > 0 && own.by != message.by;
    own.by = message.by;
    ++own.dropped;
  }
}

bool ObservedVersions::is_missing_any(NodeId node, Tick since) const {
  if (holders_[node].acknowledged == acknowledged_) return false;
  if (since <= 0) return true;
  for (VersionIndex index = versions(); index > 0 && writes_[index - 1].asked >= since; --index)
    if (is_acknowledged(index - 1) && !trail(index - 1, node).held) return true;
  return false;
}

ObservedVersions::MissingReplicas ObservedVersions::missing_replicas_of(
    VersionIndex index, const std::vector<NodeId>& among) const {
  MissingReplicas missing_nodes;
  for (const NodeId node : among)
    if (trail(index, node).held)
      missing_nodes.is_held = true;
    else if (writes_[index].asked >= holders_[node].unobserved_until)
      missing_nodes.sure.push_back(node);
  return missing_nodes;
}

bool ObservedVersions::hints_fit() const {
  if (distrusts_hints_) return false;
  for (VersionIndex index = 0; index < versions(); ++index)
    for (NodeId node = 0; node < nodes(); ++node)
      if (node != writes_[index].node && trail(index, node).first_sent_at > trail(index, node).seen)
        return false;
  return std::ranges::any_of(writes_, &Write::sent);
}

}  // namespace hearsay::history
