#pragma once

// What a late machine may have done to the versions of a run.
//
// A late machine can only make things slower. Each time a node tells another one, both the timer of the
// sender and the message may be late. So a version that came over `n` nodes may be late by 2 n lags. And what
// happened just after a fault began or ended may have been due before.

#include <algorithm>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/batch.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/lag_meter.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"

namespace hearsay::measure {

class Lateness {
 public:
  /// `lag` must outlive it.
  Lateness(NodeId nodes, Duration deadline, const LagMeter& lag)
      : nodes_(nodes), deadline_(deadline), lag_(lag) {}

  /// A node learned a version. `closed`: when a fault that drops messages last closed.
  void learned(Slot version, NodeId node, NodeId from, Tick at, Tick closed) {
    constexpr Duration kDoubtful = 10 * kSecond;  // a machine that is later than this proves nothing anyway
    Course& course = this->course(version);
    const int before = from == kInitiator ? 0 : course.hops[from];
    course.hops[node] = static_cast<std::uint8_t>(std::min(before + 1, 255));
    course.most_hops = std::max(course.most_hops, course.hops[node]);
    const auto up = up_since_.find(node);
    const Tick ended = up == up_since_.end() ? closed : std::max(closed, up->second);
    if (ended > at - kDoubtful) course.doubts[node] = {at - ended, ended, course.learnings};
    ++course.learnings;
  }

  /// A node was told a version that it held already.
  void told_again(Slot version, NodeId node, Tick at) {
    Course& course = this->course(version);
    const auto doubt = course.doubts.find(node);
    if (doubt == course.doubts.end() || doubt->second.told_again != kNever) return;
    if (at - doubt->second.ended > 2 * lag_.max()) doubt->second.told_again = at;
  }

  /// Messages that tell these versions were sent. `hits`: how many messages faults have hit so far. `window`:
  /// when a fault last opened or closed. `opened`: when a fault that still drops messages last opened.
  void sent(const Batch& batch, std::span<const Slot> told, std::uint64_t hits, Tick window, Tick opened) {
    const Tick at = batch.at().front();
    if (std::ranges::any_of(batch.fate(), [](Fate fate) { return fate != kGoesOn; }))
      for (const Slot version : told) taken(version, at, opened);
    const std::uint64_t more_hits = hits - std::exchange(hits_, hits);
    const Tick changed = std::max(window, node_changed_);
    if (changed == kEver) return;
    sent_after_.add(at - changed, batch.size());
    hit_after_.add(at - changed, more_hits);
  }

  /// A message that tells these versions failed at its receiver.
  void refused(std::span<const Slot> told, NodeId by, Tick at) {
    for (const Slot version : told) taken(version, at, down_since_[by]);
  }

  /// A node went down, or came up.
  void node(NodeId node, bool up, Tick at) { (up ? up_since_ : down_since_)[node] = node_changed_ = at; }

  /// How long to wait after its deadline for a version that only the machine may have made late. It is never
  /// longer than the deadline itself. A version that might commit even later stays unsure.
  Duration grace(Slot version) { return std::min(late(course(version)) + 2 * lag_.max(), deadline_); }

  /// Notes in `outcome` what might have become of each version on a machine that is never late, and how many
  /// messages were sent too near a change of faults to be sure of them.
  void note(Outcome& outcome, const Ledger& ledger) {
    outcome.near_windows = {sent_after_.up_to(lag_.max()), hit_after_.up_to(lag_.max())};
    Duration latest = 0;
    for (const Course& course : courses_) latest = std::max(latest, late(course));
    if (outcome.recovery) outcome.recovery->late = latest;
    if (outcome.served) outcome.served->late = latest;
    for (std::vector<VersionRecord>* records : {&outcome.versions, &outcome.foreign})
      for (VersionRecord& record : *records) {
        const Slot version = *ledger.find(record.version);
        note(record, course(version), ledger.complete(version));
      }
  }

 private:
  /// A node learned a version soon after a fault ended. On a machine that is never late, the fault might have
  /// dropped the message.
  struct Doubt {
    Duration after;            // how long after the end of the fault
    Tick ended;                // when the fault ended
    std::uint32_t before;      // how many nodes learned it sooner
    Tick told_again = kNever;  // when the node was told again, surely after the fault
  };
  struct Course {
    std::vector<std::uint8_t> hops = {};  // by node: over how many nodes the version came
    std::uint8_t most_hops = 0;
    std::uint32_t learnings = 0;
    std::unordered_map<NodeId, Doubt> doubts = {};
    Duration taken_near = kNever;  // the least time from the start of a fault to a drop
  };

  Course& course(Slot version) {
    while (version >= courses_.size()) courses_.push_back({.hops = std::vector<std::uint8_t>(nodes_)});
    return courses_[version];
  }

  /// A message that tells the version was dropped or refused, because of a fault that began at `began`.
  void taken(Slot version, Tick at, Tick began) {
    if (began != kEver) course(version).taken_near = std::min(course(version).taken_near, at - began);
  }

  /// How late the machine may have made a version.
  Duration late(const Course& course) const { return 2 * lag_.max() * course.most_hops; }

  void note(VersionRecord& record, const Course& course, Tick complete) const {
    const Tick deadline = record.published + deadline_;
    if (complete != kNever) {
      const Tick earliest = std::max(record.published, complete - late(course));
      if (earliest <= deadline) record.earliest = earliest;
    }
    for (const auto& [node, doubt] : course.doubts) {
      if (doubt.after > lag_.max()) continue;
      record.latest = std::max(record.latest, doubt.told_again);
      if (doubt.told_again > deadline) record.sure = std::min(record.sure, doubt.before);
    }
    if (record.latest > deadline) record.latest = kNever;
    if (record.end != End::lost) return;
    record.unsure |= course.taken_near <= lag_.max() || late(course) + 2 * lag_.max() > deadline_;
  }

  NodeId nodes_;
  Duration deadline_;
  const LagMeter& lag_;
  Tick node_changed_ = kEver;    // when a node last went down or came up
  std::uint64_t hits_ = 0;       // how often faults hit messages so far
  LagMeter sent_after_;          // how long after a fault changed something each message was sent
  LagMeter hit_after_;           // how long after such a change each hit came
  std::vector<Course> courses_;  // by slot
  std::unordered_map<NodeId, Tick> down_since_;  // looked up only, never iterated
  std::unordered_map<NodeId, Tick> up_since_;    // the same; only nodes that were down
};

}  // namespace hearsay::measure
