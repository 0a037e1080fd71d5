#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "gossip/engine/event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

/// Counts the pending timers of each version, for each node and for the initiator. A pending timer may still
/// spread its version, so it keeps the version from settling early.
class TimerCounts {
 public:
  explicit TimerCounts(NodeId nodes) : nodes_(nodes) {}

  /// Adds the counters for the next version index.
  void open() { versions_.push_back({.by_node = std::vector<std::uint8_t>(nodes_ + std::size_t{1})}); }
  void close(VersionIndex version) { versions_[version] = {}; }

  void set(VersionIndex version, NodeId node) {
    HEARSAY_CHECK(!versions_[version].by_node.empty(), "a timer is set for a version that is over");
    HEARSAY_CHECK(++versions_[version].by_node[place(node)] != 0,
                  "a node has too many timers for one version");
    ++versions_[version].all;
    if (!std::exchange(versions_[version].is_busy, true)) busy_.push_back(version);
  }
  void on_fired(VersionIndex version, NodeId node) {
    --versions_[version].by_node[place(node)];
    --versions_[version].all;
  }

  /// Forgets the timers of a node that has gone down, since they will not fire.
  void drop(NodeId node) {
    std::erase_if(busy_, [&](VersionIndex version) {
      OfVersion& counts = versions_[version];
      if (!counts.by_node.empty()) counts.all -= std::exchange(counts.by_node[node], 0);
      counts.is_busy = counts.all != 0;
      return !counts.is_busy;
    });
  }

  bool any(VersionIndex version) const { return versions_[version].all != 0; }

 private:
  struct OfVersion {
    std::vector<std::uint8_t> by_node = {};  // Empty after `close`.
    std::uint64_t all = 0;
    bool is_busy = false;
  };

  // The index of a node in `by_node`. The last entry is for the initiator.
  std::size_t place(NodeId node) const { return std::min(node, nodes_); }

  NodeId nodes_;
  std::vector<OfVersion> versions_;
  std::vector<VersionIndex> busy_;  // A superset of the versions that have a timer.
};

/// Tracks the initiator's attempts to send each version to the cluster. Like a real client, the initiator
/// retries if no node responds.
class PublishAttempts {
 public:
  explicit PublishAttempts(const scenario::Scenario& scenario)
      : retry_(scenario.publish.retry),
        messages_(scenario.publish.fanout),
        interval_(scenario.gossip.has("interval") ? scenario.gossip.get<Duration>("interval") : kSecond) {}

  /// Records that the initiator sends a version at `at`. `number` is the attempt, from 0.
  void begin(VersionIndex version, Tick at, Round number) {
    if (version >= last_.size()) last_.resize(version + 1);
    last_[version] = {.at = at, .failed = at, .number = number, .left = messages_};
  }

  /// Records that a message of the latest attempt, or its response, failed at `at`. Returns the event of the
  /// next attempt if all messages have now failed, retries are on, and that attempt comes before `deadline`.
  std::optional<Event> fail(VersionIndex version, Tick at, Tick deadline) {
    Try& last = last_[version];
    last.failed = std::max(last.failed, at);
    const Tick next = std::max(last.at + interval_, last.failed);
    if (--last.left != 0 || !retry_ || next >= deadline) return {};
    return Event{.at = next, .content = version, .number = last.number + 1, .kind = Event::Kind::publish};
  }

 private:
  struct Try {
    Tick at = 0;
    Tick failed = 0;  // When one of the attempt's messages last failed.
    Round number = 0;
    std::uint32_t left = 0;  // The number of messages that have not failed.
  };

  bool retry_;
  std::uint32_t messages_;
  Duration interval_;
  std::vector<Try> last_;  // By version: the latest attempt.
};

}  // namespace hearsay::engine
