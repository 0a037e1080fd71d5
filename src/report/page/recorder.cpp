#include "report/page/recorder.hpp"

namespace hearsay::page {

using metrics::Event;

namespace {

constexpr std::size_t kMaxAgain = 10'000;

}  // namespace

metrics::EventSink* Recorder::events() {
  next_sink_ = observer_.events();
  return nodes_ <= kMaxNodes ? this : next_sink_;
}

/// Records deliveries in a cluster of more than `kMaxNodes` nodes. The nodes are divided into `kShares` equal
/// groups in the order in which they learn the version, and only the time of each group's last node is kept.
void Recorder::learned(Version version, Tick at, NodeId holders, bool commits) {
  observer_.learned(version, at, holders, commits);
  if (nodes_ <= kMaxNodes) return;
  if (holders == 1) spreads_[version].deliveries.resize(kShares);
  const auto found = spreads_.find(version);
  // A node that lost its data has learned the version again, after `take` removed the version's record.
  if (found == spreads_.end()) return;
  VersionSpread& spread = found->second;
  const std::uint64_t shares = std::uint64_t{holders} * kShares / nodes_;
  if (shares > 0 && spread.deliveries[shares - 1].at == kNever) spread.deliveries[shares - 1].at = at;
}

VersionSpread Recorder::take(Version version) {
  auto taken = spreads_.extract(version);
  return taken ? std::move(taken.mapped()) : VersionSpread();
}

void Recorder::happened(const Event& event) {
  if (next_sink_ != nullptr) next_sink_->happened(event);
  if (event.kind == Event::Kind::up || event.kind == Event::Kind::down) return note_node(event);
  if (event.kind == Event::Kind::change &&
      (event.type == metrics::kIsPaused || event.type == metrics::kResumes))
    node_events_.push_back(
        {event.type == metrics::kIsPaused ? NodeEvent::Type::paused : NodeEvent::Type::resumed, event.at,
         event.to});
  if (event.kind == Event::Kind::sees_alive || event.kind == Event::Kind::sees_dead)
    view_changes_.push_back({event.at, event.from, event.to, event.kind == Event::Kind::sees_alive});
  if (event.version == 0) return;
  note(event, event.version);
  for (const Version version : event.more) note(event, version);
}

void Recorder::reached(Tick now) {
  if (next_sink_ != nullptr) next_sink_->reached(now);
}

void Recorder::note(const Event& event, Version version) {
  if (event.kind == Event::Kind::publish) {
    spreads_[version] = {.version = version, .published = event.at};
    spreads_[version].deliveries.resize(nodes_);
    spreads_[version].has_in_time.resize(nodes_);
    while (!deadlines_.empty() && deadlines_.front().first < event.at) deadlines_.pop_front();
    deadlines_.emplace_back(event.at + deadline_, version);
    return;
  }
  const auto found = spreads_.find(version);
  if (found == spreads_.end()) return;
  VersionSpread& spread = found->second;
  const auto is_missing = [&] { return spread.deliveries[event.to].at == kNever; };
  note_fate(event, spread);
  switch (event.kind) {
    case Event::Kind::learn:
      ++spread.learned;
      if (event.at <= spread.published + deadline_)
        spread.has_in_time[event.to] = true;
      else if (!spread.has_in_time[event.to])
        spread.late.insert(event.to);
      if (is_missing()) {
        spread.deliveries[event.to] = {event.at, event.left, event.from};
        return;
      }
      if (spread.again.size() == kMaxAgain) spread.again.erase(spread.again.begin());
      spread.again.emplace_back(event.to, event.at);
      return;
    case Event::Kind::send:
      ++spread.sent;
      if (event.fault != kNoFault && is_missing())
        spread.losses.push_back({event.at, event.from, event.to, event.fault});
      return;
    case Event::Kind::fail:
      if (is_missing()) spread.losses.push_back({event.at, event.from, event.to, kNoFault});
      return;
    default:
      return;
  }
}

/// Updates the counts in `spread.fates`. A message that no fault drops counts as in flight (`under_way`),
/// until it is delivered or fails before the deadline.
void Recorder::note_fate(const Event& event, VersionSpread& spread) const {
  using End = VersionSpread::Fate::End;
  if (event.to >= nodes_) return;
  const auto count = [&](End end, FaultId by = kNoFault) -> std::uint32_t& {
    return spread.fates.try_emplace({end, by}, nodes_).first->second[event.to];
  };
  if (event.kind == Event::Kind::send)
    ++count(event.fault == kNoFault ? End::under_way : End::dropped, event.fault);
  if (event.kind != Event::Kind::deliver && event.kind != Event::Kind::fail) return;
  // Over real sockets, a message may arrive with a version that it did not carry when it was sent, so the
  // in-flight count can be 0.
  if (event.at > spread.published + deadline_ || count(End::under_way) == 0) return;
  --count(End::under_way);
  ++count(event.kind == Event::Kind::fail   ? End::refused
          : (event.marks & kCorrupted) != 0 ? End::rejected
                                            : End::arrived);
}

/// Records that a node went up or down. A changed incarnation number means that the node was also wiped, and
/// so lost its versions.
void Recorder::note_node(const Event& event) {
  using Type = NodeEvent::Type;
  const bool wiped = std::exchange(incarnations_[event.to], event.incarnation) != event.incarnation;
  node_events_.push_back({event.kind == Event::Kind::up ? Type::up : Type::down, event.at, event.to});
  if (!wiped) return;
  node_events_.push_back({Type::wiped, event.at, event.to});
  for (const auto& [deadline, version] : deadlines_)
    if (const auto found = spreads_.find(version); found != spreads_.end() && event.at <= deadline)
      found->second.has_in_time[event.to] = false;
}

}  // namespace hearsay::page
