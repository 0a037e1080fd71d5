#include "metrics/commit_counter.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "base/check.hpp"
#include "base/wide.hpp"

namespace hearsay::metrics {
namespace {

HEARSAY_WIDE std::uint32_t count_going_on(const Fate* fate, std::size_t count) {
  std::uint32_t going_on = 0;
  for (std::size_t i = 0; i < count; ++i) going_on += static_cast<std::uint32_t>(fate[i] == kGoesOn);
  return going_on;
}

void leave_open(VersionRecord& record) {
  record.end = End::open;
  record.taken.clear();
  record.refused = 0;
}

}  // namespace

Ledger::Ledger(NodeId nodes, Required required, Duration deadline)
    : nodes_(nodes),
      required_(required),
      deadline_(deadline),
      up_(nodes),
      down_(nodes),
      lives_(nodes),
      released_at_wipe_(nodes),
      state_(nodes) {}

Slot Ledger::open(Version version, Tick published, std::shared_ptr<const Write> write) {
  const Slot slot = opened();
  Entry& entry = entries_.emplace_back();
  slots_.emplace(version, slot);
  entry.record.version = version;
  entry.record.published = published;
  entry.held = Bits(nodes_);
  entry.lacking = required_nodes();
  unsettled_.push_back(slot);
  entry.place = unreleased_.size();
  unreleased_.push_back(slot);
  if (write != nullptr) carries(slot, std::move(write));
  return slot;
}

void Ledger::carries(Slot slot, std::shared_ptr<const Write> write) {
  const Tick published = entries_[slot].record.published;
  entries_[slot].record.write = write;
  if (!state_.add(slot, std::move(write), published))
    for (NodeId node = 0; node < nodes_; ++node) overtake(slot, node, published);
}

std::optional<Slot> Ledger::find(Version version) const {
  const auto found = slots_.find(version);
  return found == slots_.end() ? std::nullopt : std::optional(found->second);
}

bool Ledger::learned(Slot slot, NodeId node, Tick at, NodeId from, Tick left) {
  Entry& entry = entries_[slot];
  HEARSAY_CHECK(!entry.held.empty(), "a node learned a version that was released");
  HEARSAY_CHECK(!entry.held.test(node) && is_up(node), "a node learned what it held, or while down");
  const bool lacked = entry.lacked_by(node);
  if (state_.empty()) {
    entry.held.set(node);
  } else {
    const std::vector<Slot> older = state_.learn(slot, node, at, holding());
    entry.held.set(node);
    if (!lacked) entry.overtaken.clear(node);
    for (const Slot each : older) overtake(each, node, at);
  }
  learned_.add(static_cast<std::uint64_t>(entry.record.version), std::uint64_t{lives_[node]} << 32 | node);
  ++entry.holders;
  entry.lacking -= lacked ? 1 : 0;
  ++entry.record.learnings;
  entry.record.last_learned = at;
  if (lacked && recovery_.counts(slot)) {
    recovery_.hold(1);
    recovery_.look(at);
  }
  if (events_ != nullptr)
    events_->happened({.at = at,
                       .kind = Event::Kind::learn,
                       .version = entry.record.version,
                       .from = from,
                       .life = lives_[node],
                       .to = node,
                       .left = left});
  return commit(entry, at);
}

/// Notes it if a node that lacks a version now holds what overwrote it.
void Ledger::overtake(Slot slot, NodeId node, Tick at) {
  Entry& entry = entries_[slot];
  const auto holds_published = [this](Slot other, NodeId holder) {
    return holds(other, holder) && !entries_[other].unpublished;
  };
  if (entry.held.empty() || !entry.lacked_by(node) || !state_.overtook(slot, node, holds_published)) return;
  if (entry.overtaken.empty()) entry.overtaken = Bits(nodes_);
  entry.overtaken.set(node);
  if (must_hold(node) && --entry.lacking == 0) overtaken_.push_back(slot);
  if (!is_up(node) || !recovery_.counts(slot)) return;
  recovery_.hold(1);
  recovery_.look(at);
}

bool Ledger::commit(Entry& entry, Tick at) {
  if (entry.lacking != 0 || required_nodes() == 0) return false;
  entry.complete = std::min(entry.complete, at);
  if (entry.settled) return false;
  if (entry.record.committed != kNever || at > entry.record.published + deadline_) return false;
  entry.record.committed = at;
  for (NodeId node = 0; !entry.overtaken.empty() && node < nodes_; ++node)
    entry.record.overtaken += must_hold(node) && entry.overtaken.test(node) ? 1 : 0;
  entry.misses.clear();
  ++commits_;
  if (events_ != nullptr)
    events_->happened({.at = at, .kind = Event::Kind::commit, .version = entry.record.version});
  return true;
}

void Ledger::down(NodeId node, Tick at, Fate by) {
  HEARSAY_CHECK(!down_.test(node), "a node went down twice");
  downtimes_.down(node, at, by);
  if (required_ == Required::nodes_up)
    for (const Slot slot : unreleased_)
      if (entries_[slot].lacked_by(node)) --entries_[slot].lacking;
  recovery_.hold(lacked(node));
  down_.set(node);
  --up_;
}

void Ledger::up(NodeId node, Tick at) {
  HEARSAY_CHECK(down_.test(node), "a node came up twice");
  downtimes_.up(node, at);
  if (required_ == Required::nodes_up)
    for (const Slot slot : unreleased_)
      if (entries_[slot].lacked_by(node)) ++entries_[slot].lacking;
  recovery_.lack(lacked(node));
  down_.clear(node);
  ++up_;
}

void Ledger::wiped(NodeId node) {
  downtimes_.wiped(node);
  lives_.put(node, lives_[node] + 1);
  released_at_wipe_.put(node, released());
  for (const Slot slot : unreleased_) forgot(slot, node);
}

void Ledger::forgot(Slot slot, NodeId node) {
  Entry& entry = entries_[slot];
  if (entry.lacked_by(node)) return;
  const bool has_counted = recovery_.counts(slot);
  is_up(node) ? recovery_.dropped(slot) : recovery_.wiped(slot);
  entry.holders -= entry.held.test(node) ? 1 : 0;
  entry.held.clear(node);
  if (!entry.overtaken.empty()) entry.overtaken.clear(node);
  if (must_hold(node)) ++entry.lacking;
  if (recovery_.counts(slot)) recovery_.lack(has_counted ? NodeId{is_up(node)} : lacking_nodes(entry));
}

/// How many of the versions that count for recovery a node lacks.
std::uint64_t Ledger::lacked(NodeId node) const {
  std::uint64_t lacked = 0;
  for (const Slot slot : unreleased_)
    if (recovery_.counts(slot)) lacked += entries_[slot].lacked_by(node) ? 1 : 0;
  return lacked;
}

/// How many nodes that are up lack a version.
NodeId Ledger::lacking_nodes(const Entry& entry) const {
  if (up_ == nodes_ && entry.overtaken.empty()) return nodes_ - entry.holders;
  NodeId lacking = 0;
  for (NodeId node = 0; node < nodes_; ++node) lacking += is_up(node) && entry.lacked_by(node) ? 1 : 0;
  return lacking;
}

std::optional<Ledger::Gap> Ledger::find_gap(Gap from) const {
  const auto has_source = [this](const Entry& entry) {
    if (entry.holders > nodes_ - up_) return true;
    for (NodeId node = 0; node < nodes_; ++node)
      if (is_up(node) && entry.held.test(node)) return true;
    return false;
  };
  for (Gap gap = from; gap.version < opened(); gap = {gap.version + 1, 0}) {
    const Entry& entry = entries_[gap.version];
    if (entry.lacking == 0 || entry.record.foreign || entry.held.empty() || !has_source(entry)) continue;
    for (; gap.node < nodes_; ++gap.node)
      if (is_up(gap.node) && entry.lacked_by(gap.node)) return gap;
  }
  return std::nullopt;
}

void Ledger::healed(Tick at, std::optional<Slot> before) {
  recovery_.heal(at, before.value_or(opened()));
  for (const Slot slot : unreleased_)
    if (recovery_.counts(slot)) recovery_.lack(lacking_nodes(entries_[slot]));
  if (up_ > 0) recovery_.look(at);
}

std::vector<Slot> Ledger::commit_due(Tick at) {
  std::vector<Slot> committed;
  overtaken_.clear();
  std::erase_if(unsettled_, [this](Slot slot) { return entries_[slot].settled; });
  for (const Slot slot : unsettled_)
    if (commit(entries_[slot], at)) committed.push_back(slot);
  if (up_ > 0) recovery_.look(at);
  return committed;
}

std::vector<Slot> Ledger::commit_overtaken(Tick at) {
  std::ranges::sort(overtaken_);
  std::vector<Slot> committed;
  for (const Slot slot : overtaken_)
    if (commit(entries_[slot], at)) committed.push_back(slot);
  overtaken_.clear();
  return committed;
}

void Ledger::sent(const Batch& batch, std::span<const Slot> told) {
  const std::size_t messages = batch.size();
  const std::size_t dropped = messages - count_going_on(batch.fate().data(), messages);
  if (dropped != 0)
    for (const Slot slot : told)
      if (entries_[slot].explains()) miss(entries_[slot], batch);
  messages_.sent += messages;
  messages_.bytes += messages * batch.bytes();
  messages_.dropped += dropped;
  messages_.delayed += batch.delayed();
  messages_.in_flight += messages - dropped;
  if (batch.copy() != 0) messages_.duplicated += messages;
  for (const Slot slot : told) {
    entries_[slot].record.sent += messages;
    entries_[slot].in_flight += messages - dropped;
  }
  if (events_ != nullptr) tell_sent(batch, told);
}

void Ledger::tell_sent(const Batch& batch, std::span<const Slot> told) const {
  Event event = event_of(Event::Kind::send, batch.at().front(), told);
  event.round = batch.round();
  event.copy = batch.copy();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    event.from = batch.from()[i];
    event.life = batch.life()[i];
    event.index = batch.index(i);
    event.to = batch.to()[i];
    event.fate = batch.fate()[i];
    event.duration = event.fate == kGoesOn ? batch.delay()[i] : 0;
    event.marks = batch.marks(i);
    events_->happened(event);
  }
}

/// An event of a message that tells these versions.
Event Ledger::event_of(Event::Kind kind, Tick at, std::span<const Slot> told) const {
  Event event = {.at = at, .kind = kind};
  if (told.empty()) return event;
  event.version = version(told.front());
  for (const Slot slot : told.subspan(1)) event.more.push_back(version(slot));
  return event;
}

/// Notes which messages were dropped on their way to nodes that lack the version.
void Ledger::miss(Entry& entry, const Batch& batch) {
  for_each_nonzero(batch.fate(), [&](std::size_t i) {
    const NodeId to = batch.to()[i];
    if (entry.lacked_by(to)) entry.misses.add(to, lives_[to], batch.fate()[i]);
  });
}

void Ledger::land(std::span<const Slot> told, std::uint64_t messages) {
  HEARSAY_CHECK(messages_.in_flight >= messages, "a message that was not in flight came to its end");
  messages_.in_flight -= messages;
  for (const Slot slot : told) entries_[slot].in_flight -= messages;
}

void Ledger::delivered(std::span<const Slot> told, std::uint64_t messages) {
  land(told, messages);
  messages_.delivered += messages;
}

void Ledger::rejected(std::span<const Slot> told, NodeId to) {
  delivered(told);
  ++messages_.rejected;
  came_in_vain(told, to);
}

void Ledger::failed(std::span<const Slot> told, NodeId to) {
  land(told, 1);
  ++messages_.failed;
  came_in_vain(told, to);
}

void Ledger::came_in_vain(std::span<const Slot> told, NodeId to) {
  for (const Slot slot : told)
    if (Entry& entry = entries_[slot]; entry.explains() && entry.lacked_by(to))
      entry.misses.add(to, lives_[to], kRefused);
}

void Ledger::arrived(const Arrival& message, std::span<const Slot> told) {
  if (message.fails)
    failed(told, message.to);
  else if (message.garbled)
    rejected(told, message.to);
  else
    delivered(told);
  if (events_ == nullptr) return;
  Event event = event_of(message.fails ? Event::Kind::fail : Event::Kind::deliver, message.at, told);
  event.from = message.from;
  event.to = message.to;
  if (message.garbled && !message.fails) event.marks = kGarbled;
  events_->happened(event);
}

void Ledger::settle(Slot slot, Tick at) {
  Entry& entry = entries_[slot];
  HEARSAY_CHECK(!entry.settled, "a version settled twice");
  VersionRecord& record = entry.record;
  record.end = record.committed == kNever ? End::lost : End::committed;
  record.required = required_nodes();
  record.holding = record.required - entry.lacking;
  if (entry.lacking > 0 && (up_ < nodes_ || downtimes_.has_restarts())) note_absent_nodes(entry);
  if (record.end == End::lost) explain(entry);
  entry.misses.clear();
  entry.settled = true;
  recovery_.settled(slot, at);
  if (!record.foreign) ++settled_;
  last_settled_ = std::max(last_settled_, at);
}

void Ledger::note_absent_nodes(Entry& entry) const {
  VersionRecord& record = entry.record;
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!must_hold(node) || !entry.lacked_by(node) || (is_up(node) && record.end != End::lost)) continue;
    const bool is_named = record.down_nodes.size() < VersionRecord::kMostDownNodes;
    if (is_up(node) || is_named) {
      const std::vector<Fate> causes = downtimes_.causes(
          node, record.published, record.never_entered() ? record.published : record.last_learned,
          messages_.dropped > 0);
      if (causes.empty()) continue;
      if (is_named) {
        record.down_nodes.push_back(node);
        for (const Fate each : causes)
          if (each != kGoesOn && std::ranges::count(record.kills, each - 1U) == 0)
            record.kills.push_back(each - 1U);
      }
    }
    ++(is_up(node) ? record.returned : record.down);
  }
}

bool Ledger::still_holds(const Entry& entry, NodeId node) const {
  if (!entry.held.empty()) return !entry.lacked_by(node);
  return entry.last_held.test(node) && released_at_wipe_[node] <= entry.released_before;
}

/// Call this once for each version, when it is final which nodes hold it.
void Ledger::count_shortfalls(const Entry& entry) {
  if (!downtimes_.has_restarts() || entry.record.foreign || (!entry.held.empty() && entry.lacking == 0))
    return;
  for (NodeId node = 0; node < nodes_; ++node)
    if (downtimes_.was_down_after(node, entry.record.published) && is_up(node) && !still_holds(entry, node))
      restarted_.add(node, 1);
}

void Ledger::foreign(Slot slot) {
  entries_[slot].record.foreign = true;
  ++settled_;
}

void Ledger::release(Slot slot, bool nodes_may_go_down) {
  HEARSAY_CHECK(entries_[slot].settled, "a version that has not settled was released");
  Entry& entry = entries_[slot];
  if (recovery_.needs(slot) || entry.held.empty()) return;
  entry.released_before = released();
  if (nodes_may_go_down || up_ < nodes_)
    entry.last_held = std::move(entry.held);
  else
    count_shortfalls(entry);
  entry.held = Bits();
  entries_[unreleased_.back()].place = entry.place;
  unreleased_[entry.place] = unreleased_.back();
  unreleased_.pop_back();
}

/// Which faults dropped the messages that would have told the version to the nodes that lack it.
void Ledger::explain(Entry& entry) const {
  std::map<Fate, std::uint64_t> by;
  entry.misses.for_each([&](NodeId to, Life life, Fate fate) {
    if (must_hold(to) && entry.lacked_by(to) && life == lives_[to]) ++by[fate];
  });
  for (const auto& [fate, messages] : by) {
    if (fate == kRefused)
      entry.record.refused = messages;
    else
      entry.record.taken.push_back({fate - 1U, messages});
  }
}

/// The share of the required nodes that hold the version now. If no node is required, all nodes count.
double Ledger::coverage(const Entry& entry) const {
  const bool none_required = required_nodes() == 0;
  const double nodes = none_required ? nodes_ : required_nodes();
  if (entry.last_held.empty() && !none_required) return (nodes - entry.lacking) / nodes;

  NodeId holding = 0;
  for (NodeId node = 0; node < nodes_; ++node)
    holding += (none_required || must_hold(node)) && still_holds(entry, node) ? 1 : 0;
  return holding / nodes;
}

void Ledger::close(Tick at, bool interrupted, Outcome& outcome) {
  if (!state_.empty()) outcome.served = state_.served(at, holding());
  for (Slot slot = 0; slot < opened(); ++slot)
    if (!settled(slot)) settle(slot, at);
  for (Entry& entry : entries_) {
    entry.record.coverage = coverage(entry);
    if (!entry.held.empty() || !entry.last_held.empty()) count_shortfalls(entry);
    const bool may_commit = entry.record.end == End::lost && at < entry.record.published + deadline_;
    if (interrupted && may_commit) leave_open(entry.record);
    if (entry.meddled) {
      entry.record.unsure = true;
      entry.record.latest = kNever;
    }
    outcome.meddled += entry.meddled && !entry.record.foreign ? 1 : 0;
    (entry.record.foreign ? outcome.foreign : outcome.versions).push_back(std::move(entry.record));
  }
  HEARSAY_CHECK(
      messages_.sent == messages_.delivered + messages_.dropped + messages_.failed + messages_.in_flight,
      "the account of messages does not balance");
  outcome.messages = messages_;
  outcome.restarted = restarted_;
  outcome.learned_digest = learned_;
  outcome.recovery = recovery_.result();
}

}  // namespace hearsay::metrics
