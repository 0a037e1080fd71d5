#include "metrics/commit_counter.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "base/check.hpp"

namespace hearsay::metrics {
namespace {

void leave_open(VersionRecord& record) {
  record.end = VersionEnd::open;
  record.dropped.clear();
  record.refused = 0;
}

}  // namespace

CommitCounter::CommitCounter(NodeId nodes, RequiredNodes required, Duration deadline)
    : nodes_(nodes),
      required_(required),
      deadline_(deadline),
      up_(nodes),
      down_(nodes),
      incarnations_(nodes),
      released_at_wipe_(nodes),
      state_(nodes) {}

VersionIndex CommitCounter::open(Version version, Tick published, std::shared_ptr<const Write> write) {
  const VersionIndex index = count_opened();
  Entry& entry = entries_.emplace_back();
  indices_.emplace(version, index);
  messages_.add_version(version);
  entry.record.version = version;
  entry.record.published = published;
  entry.held = BitSet(nodes_);
  entry.missing = required_nodes();
  unsettled_.push_back(index);
  entry.position = unreleased_.size();
  unreleased_.push_back(index);
  if (write != nullptr) set_write(index, std::move(write));
  return index;
}

void CommitCounter::set_write(VersionIndex index, std::shared_ptr<const Write> write) {
  const Tick published = entries_[index].record.published;
  entries_[index].record.write = write;
  if (!state_.add(index, std::move(write), published))
    for (NodeId node = 0; node < nodes_; ++node) overtake(index, node, published);
}

std::optional<VersionIndex> CommitCounter::find(Version version) const {
  const auto found = indices_.find(version);
  return found == indices_.end() ? std::nullopt : std::optional(found->second);
}

bool CommitCounter::record_delivery(VersionIndex index, NodeId node, Tick at, NodeId from, Tick left) {
  Entry& entry = entries_[index];
  HEARSAY_CHECK(!entry.held.empty(), "a node learned a version that was released");
  HEARSAY_CHECK(!entry.held.test(node) && is_up(node), "a node learned what it held, or while down");
  const bool was_missing = entry.is_missing_at(node);
  if (state_.empty()) {
    entry.held.set(node);
  } else {
    const std::vector<VersionIndex> older = state_.learn(index, node, at, holds_function());
    entry.held.set(node);
    if (!was_missing) entry.overtaken.clear(node);
    for (const VersionIndex each : older) overtake(each, node, at);
  }
  learned_.add(static_cast<std::uint64_t>(entry.record.version),
               std::uint64_t{incarnations_[node]} << 32 | node);
  ++entry.holders;
  entry.missing -= was_missing ? 1 : 0;
  ++entry.record.deliveries;
  entry.record.last_learned = at;
  if (was_missing && recovery_.counts(index)) {
    recovery_.hold(1);
    recovery_.take_sample(at);
  }
  if (events_ != nullptr)
    events_->happened({.at = at,
                       .kind = Event::Kind::learn,
                       .version = entry.record.version,
                       .from = from,
                       .incarnation = incarnations_[node],
                       .to = node,
                       .left = left});
  return commit(entry, at);
}

/// If `node` is missing the version, but now holds newer values of all its keys, stops counting it as
/// missing.
void CommitCounter::overtake(VersionIndex index, NodeId node, Tick at) {
  Entry& entry = entries_[index];
  const auto holds_published = [this](VersionIndex other, NodeId holder) {
    return holds(other, holder) && !entries_[other].unpublished;
  };
  if (entry.held.empty() || !entry.is_missing_at(node) || !state_.overtook(index, node, holds_published))
    return;
  if (entry.overtaken.empty()) entry.overtaken = BitSet(nodes_);
  entry.overtaken.set(node);
  if (must_hold(node) && --entry.missing == 0) overtaken_.push_back(index);
  if (!is_up(node) || !recovery_.counts(index)) return;
  recovery_.hold(1);
  recovery_.take_sample(at);
}

bool CommitCounter::commit(Entry& entry, Tick at) {
  if (entry.missing != 0 || required_nodes() == 0) return false;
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

void CommitCounter::record_down(NodeId node, Tick at, FaultId by) {
  HEARSAY_CHECK(!down_.test(node), "a node went down twice");
  downtimes_.down(node, at, by);
  if (required_ == RequiredNodes::nodes_up)
    for (const VersionIndex index : unreleased_)
      if (Entry& entry = entries_[index]; entry.is_missing_at(node) && --entry.missing == 0 && entry.settled)
        entry.complete = std::min(entry.complete, at);
  recovery_.hold(count_missing(node));
  down_.set(node);
  --up_;
}

void CommitCounter::record_up(NodeId node, Tick at) {
  HEARSAY_CHECK(down_.test(node), "a node came up twice");
  downtimes_.up(node, at);
  if (required_ == RequiredNodes::nodes_up)
    for (const VersionIndex index : unreleased_)
      if (entries_[index].is_missing_at(node)) ++entries_[index].missing;
  recovery_.add_missing(count_missing(node));
  down_.clear(node);
  ++up_;
}

void CommitCounter::record_wipe(NodeId node) {
  downtimes_.wiped(node);
  incarnations_.put(node, incarnations_[node] + 1);
  released_at_wipe_.put(node, count_released());
  for (const VersionIndex index : unreleased_) record_forgetting(index, node);
}

void CommitCounter::record_forgetting(VersionIndex index, NodeId node) {
  Entry& entry = entries_[index];
  if (entry.is_missing_at(node)) return;
  const bool has_counted = recovery_.counts(index);
  is_up(node) ? recovery_.dropped(index) : recovery_.wiped(index);
  entry.holders -= entry.held.test(node) ? 1 : 0;
  entry.held.clear(node);
  if (!entry.overtaken.empty()) entry.overtaken.clear(node);
  if (must_hold(node)) ++entry.missing;
  if (recovery_.counts(index))
    recovery_.add_missing(has_counted ? NodeId{is_up(node)} : count_missing_nodes(entry));
}

/// Counts the versions that `node` is missing, among those that every running node must hold before the
/// cluster counts as recovered.
std::uint64_t CommitCounter::count_missing(NodeId node) const {
  std::uint64_t was_missing = 0;
  for (const VersionIndex index : unreleased_)
    if (recovery_.counts(index)) was_missing += entries_[index].is_missing_at(node) ? 1 : 0;
  return was_missing;
}

/// Counts the nodes that are up and are missing the version.
NodeId CommitCounter::count_missing_nodes(const Entry& entry) const {
  if (up_ == nodes_ && entry.overtaken.empty()) return nodes_ - entry.holders;
  NodeId missing = 0;
  for (NodeId node = 0; node < nodes_; ++node) missing += is_up(node) && entry.is_missing_at(node) ? 1 : 0;
  return missing;
}

std::optional<CommitCounter::Gap> CommitCounter::find_gap(Gap from) const {
  const auto has_source = [this](const Entry& entry) {
    if (entry.holders > nodes_ - up_) return true;
    for (NodeId node = 0; node < nodes_; ++node)
      if (is_up(node) && entry.held.test(node)) return true;
    return false;
  };
  for (Gap gap = from; gap.version < count_opened(); gap = {gap.version + 1, 0}) {
    const Entry& entry = entries_[gap.version];
    if (entry.missing == 0 || entry.record.foreign || entry.held.empty() || !has_source(entry)) continue;
    for (; gap.node < nodes_; ++gap.node)
      if (is_up(gap.node) && entry.is_missing_at(gap.node)) return gap;
  }
  return std::nullopt;
}

void CommitCounter::record_healing(Tick at, std::optional<VersionIndex> before) {
  recovery_.heal(at, before.value_or(count_opened()));
  for (const VersionIndex index : unreleased_)
    if (recovery_.counts(index)) recovery_.add_missing(count_missing_nodes(entries_[index]));
  if (up_ > 0) recovery_.take_sample(at);
}

std::vector<VersionIndex> CommitCounter::commit_due(Tick at) {
  std::vector<VersionIndex> committed;
  overtaken_.clear();
  std::erase_if(unsettled_, [this](VersionIndex index) { return entries_[index].settled; });
  for (const VersionIndex index : unsettled_)
    if (commit(entries_[index], at)) committed.push_back(index);
  if (up_ > 0) recovery_.take_sample(at);
  return committed;
}

std::vector<VersionIndex> CommitCounter::commit_overtaken(Tick at) {
  std::ranges::sort(overtaken_);
  std::vector<VersionIndex> committed;
  for (const VersionIndex index : overtaken_)
    if (commit(entries_[index], at)) committed.push_back(index);
  overtaken_.clear();
  return committed;
}

void CommitCounter::record_sent(const MessageBatch& batch, std::span<const VersionIndex> carried) {
  const bool has_drops = messages_.record_sent(batch, carried) != 0;
  for (const VersionIndex index : carried) {
    Entry& entry = entries_[index];
    entry.record.sent += batch.size();
    if (has_drops && entry.collects_misses()) record_misses(entry, batch);
  }
}

/// Records the messages of `batch` that were dropped on their way to nodes that are missing the version.
void CommitCounter::record_misses(Entry& entry, const MessageBatch& batch) {
  for_each_nonzero(batch.dropped_by(), [&](std::size_t i) {
    const NodeId to = batch.to()[i];
    if (entry.is_missing_at(to)) entry.misses.add(to, incarnations_[to], batch.dropped_by()[i]);
  });
}

void CommitCounter::record_rejected(std::span<const VersionIndex> carried, NodeId to) {
  messages_.record_rejected(carried);
  record_refused(carried, to);
}

void CommitCounter::record_failed(std::span<const VersionIndex> carried, NodeId to) {
  messages_.record_failed(carried);
  record_refused(carried, to);
}

void CommitCounter::record_refused(std::span<const VersionIndex> carried, NodeId to) {
  for (const VersionIndex index : carried)
    if (Entry& entry = entries_[index]; entry.collects_misses() && entry.is_missing_at(to))
      entry.misses.add(to, incarnations_[to], kRefused);
}

void CommitCounter::record_arrival(const MessageArrival& message, std::span<const VersionIndex> carried) {
  if (message.fails)
    record_failed(carried, message.to);
  else if (message.is_corrupted)
    record_rejected(carried, message.to);
  else
    record_delivered(carried);
  messages_.emit_arrival(message, carried);
}

void CommitCounter::settle(VersionIndex index, Tick at) {
  Entry& entry = entries_[index];
  HEARSAY_CHECK(!entry.settled, "a version settled twice");
  VersionRecord& record = entry.record;
  record.end = record.committed == kNever ? VersionEnd::lost : VersionEnd::committed;
  record.required = required_nodes();
  record.holding = record.required - entry.missing;
  if (entry.missing > 0 && (up_ < nodes_ || downtimes_.has_restarts())) note_absent_nodes(entry);
  if (record.end == VersionEnd::lost) attribute_loss(entry);
  entry.misses.clear();
  entry.settled = true;
  recovery_.settled(index, at);
  if (!record.foreign) ++settled_;
  last_settled_ = std::max(last_settled_, at);
}

/// Finds the required nodes that are missing the version because they are or were down. Adds them, and the
/// faults that took them down, to the version's record.
void CommitCounter::note_absent_nodes(Entry& entry) const {
  VersionRecord& record = entry.record;
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!must_hold(node) || !entry.is_missing_at(node) || (is_up(node) && record.end != VersionEnd::lost))
      continue;
    // Skip a paused node, which is up but serves no values. It would be missing the version even if it had
    // never been down.
    if (is_up(node) && !state_.serves(node)) continue;
    const bool is_named = record.down_nodes.size() < VersionRecord::kMaxDownNodes;
    if (is_up(node) || is_named) {
      const std::vector<FaultId> causes = downtimes_.causes(
          node, record.published, record.never_entered() ? record.published : record.last_learned,
          messages_.counts().dropped > 0);
      if (causes.empty()) continue;
      if (is_named) {
        record.down_nodes.push_back(node);
        for (const FaultId each : causes)
          if (each != kNoFault && !std::ranges::contains(record.kills, each - 1U))
            record.kills.push_back(each - 1U);
      }
    }
    ++(is_up(node) ? record.returned : record.down);
  }
}

bool CommitCounter::still_holds(const Entry& entry, NodeId node) const {
  if (!entry.held.empty()) return !entry.is_missing_at(node);
  return entry.last_held.test(node) && released_at_wipe_[node] <= entry.released_before;
}

/// Adds the version to `restarted_` for each restarted node that is missing it. Call this once for each
/// version, when its holders are final.
void CommitCounter::count_shortfalls(const Entry& entry) {
  if (!downtimes_.has_restarts() || entry.record.foreign || (!entry.held.empty() && entry.missing == 0))
    return;
  for (NodeId node = 0; node < nodes_; ++node)
    if (downtimes_.was_down_after(node, entry.record.published) && is_up(node) && !still_holds(entry, node))
      restarted_.add(node, 1);
}

void CommitCounter::mark_external(VersionIndex index) {
  entries_[index].record.foreign = true;
  ++settled_;
}

void CommitCounter::release(VersionIndex index, bool nodes_may_go_down) {
  HEARSAY_CHECK(entries_[index].settled, "a version that has not settled was released");
  Entry& entry = entries_[index];
  if (recovery_.needs(index) || entry.held.empty()) return;
  entry.released_before = count_released();
  if (nodes_may_go_down || up_ < nodes_)
    entry.last_held = std::move(entry.held);
  else
    count_shortfalls(entry);
  entry.held = BitSet();
  entries_[unreleased_.back()].position = entry.position;
  unreleased_[entry.position] = unreleased_.back();
  unreleased_.pop_back();
}

/// Records why a version was lost: for each fault, how many messages it dropped that would have carried the
/// version to the nodes that are still missing it.
void CommitCounter::attribute_loss(Entry& entry) const {
  std::map<FaultId, std::uint64_t> by;
  entry.misses.for_each([&](NodeId to, Incarnation incarnation, FaultId dropped_by) {
    if (must_hold(to) && entry.is_missing_at(to) && incarnation == incarnations_[to]) ++by[dropped_by];
  });
  for (const auto& [fate, messages] : by) {
    if (fate == kRefused)
      entry.record.refused = messages;
    else
      entry.record.dropped.push_back({fate - 1U, messages});
  }
}

/// The fraction of the required nodes that hold the version now. If no node is required, all nodes count.
double CommitCounter::coverage(const Entry& entry) const {
  const bool none_required = required_nodes() == 0;
  const double nodes = none_required ? nodes_ : required_nodes();
  if (entry.last_held.empty() && !none_required) return (nodes - entry.missing) / nodes;

  NodeId holding = 0;
  for (NodeId node = 0; node < nodes_; ++node)
    holding += (none_required || must_hold(node)) && still_holds(entry, node) ? 1 : 0;
  return holding / nodes;
}

void CommitCounter::close(Tick at, bool interrupted, Outcome& outcome) {
  if (!state_.empty()) outcome.served = state_.served(at, holds_function());
  for (VersionIndex index = 0; index < count_opened(); ++index)
    if (!is_settled(index)) settle(index, at);
  for (Entry& entry : entries_) {
    entry.record.coverage = coverage(entry);
    if (!entry.held.empty() || !entry.last_held.empty()) count_shortfalls(entry);
    const bool may_commit = entry.record.end == VersionEnd::lost && at < entry.record.published + deadline_;
    if (interrupted && may_commit) leave_open(entry.record);
    if (is_late(entry.record)) entry.record.arrived = std::min(entry.complete, at);
    if (entry.is_delivered_externally) {
      entry.record.unsure = true;
      entry.record.latest = kNever;
    }
    outcome.delivered_externally += entry.is_delivered_externally && !entry.record.foreign ? 1 : 0;
    (entry.record.foreign ? outcome.foreign : outcome.versions).push_back(std::move(entry.record));
  }
  messages_.check_balance();
  outcome.messages = messages_.counts();
  outcome.restarted = restarted_;
  outcome.learned_digest = learned_;
  outcome.recovery = recovery_.result();
}

}  // namespace hearsay::metrics
