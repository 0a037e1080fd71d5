#pragma once

// The queues of messages at paused or slow nodes.

#include <algorithm>
#include <deque>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "gossip/engine/nodes.hpp"

namespace hearsay::engine {

/// A paused node handles nothing. When it resumes, it handles its messages in order of arrival. A slow node
/// handles one message at a time, and each takes some processing time. Time spent in a pause does not count
/// towards that. `Message` is the caller's type for a message or a request.
template <typename Message>
class Inbox {
 public:
  /// `nodes` must outlive the inbox.
  explicit Inbox(const NodeStates& nodes) : nodes_(nodes) {}

  bool empty() const { return boxes_.empty(); }

  /// Queues `thing` at a node that is up, but paused or slow. Calls must come in order of time.
  void put(NodeId node, Tick at, Message thing) {
    Box& box = boxes_[node];
    box.waiting.push_back({at, std::move(thing)});
    if (box.waiting.size() == 1) begin(node, box, at);
  }

  /// Call this when the node has become paused or slow at `at`, or has stopped being so.
  void attention_changed(NodeId node, Tick at) {
    const auto found = boxes_.find(node);
    if (found == boxes_.end()) return;
    Box& box = found->second;
    if (!nodes_.is_slow(node)) box.left.reset();
    if (nodes_.is_paused(node)) {
      if (box.done == kNever) return;
      if (nodes_.is_slow(node)) box.left = std::max<Duration>(box.done - at, 0);
      return stop(node, box);
    }
    if (nodes_.is_slow(node) && box.done != kNever) return;
    stop(node, box);
    begin(node, box, at);
  }

  /// When the next message is due to be handled, or `kNever` if none is.
  Tick next() const { return due_.empty() ? kNever : due_.begin()->first; }

  /// Calls `handle(node, when, thing)` for each message that is due at `until` or before, in order of time.
  template <typename Handle>
  void serve(Tick until, Handle handle) {
    while (next() <= until) {
      const auto [at, node] = *due_.begin();
      const auto found = boxes_.find(node);
      HEARSAY_CHECK(found != boxes_.end(), "an empty inbox is scheduled");
      stop(node, found->second);
      Message thing = std::move(found->second.waiting.front().thing);
      found->second.waiting.pop_front();
      if (found->second.waiting.empty())
        boxes_.erase(found);
      else
        begin(node, found->second, at);
      handle(node, at, std::move(thing));
    }
  }

  /// Empties the inbox of a node, and calls `lose` with each message that waits there, in order.
  template <typename Lose>
  void clear(NodeId node, Lose lose) {
    auto box = boxes_.extract(node);
    if (!box) return;
    stop(node, box.mapped());
    for (Waiting& waiting : box.mapped().waiting) lose(std::move(waiting.thing));
  }

 private:
  struct Waiting {
    Tick came;
    Message thing;
  };
  struct Box {
    std::deque<Waiting> waiting;  // Never empty.
    Tick done = kNever;           // When the first message is handled. `kNever` during a pause.
    // The remaining processing time of the first message, if a pause has interrupted it.
    std::optional<Duration> left = {};
  };

  void begin(NodeId node, Box& box, Tick at) {
    HEARSAY_CHECK(box.done == kNever, "an inbox is scheduled twice");
    if (nodes_.is_paused(node)) return;
    box.done = std::max(at, box.waiting.front().came);
    if (nodes_.is_slow(node)) box.done += box.left ? *box.left : nodes_.next_takes(node, box.done);
    box.left.reset();
    due_.emplace(box.done, node);
  }

  void stop(NodeId node, Box& box) { due_.erase({std::exchange(box.done, kNever), node}); }

  const NodeStates& nodes_;
  std::unordered_map<NodeId, Box> boxes_;  // Never iterated, since its order is not deterministic.
  std::set<std::pair<Tick, NodeId>> due_;
};

}  // namespace hearsay::engine
