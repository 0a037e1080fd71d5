#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <queue>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::batch {

/// When a node sends a version: `rounds` times in all. The first round comes `first` after the node has
/// learned the version, and the others follow every `interval`.
struct Schedule {
  Duration first = 0;
  Duration interval = 0;
  std::uint32_t rounds = 0;

  Duration offset(Round round) const { return first + (round - 1) * interval; }
};

/// The pending rounds of all nodes. A node's rounds come at fixed offsets after it has learned a version, so
/// they need no timer events. Instead, each version has a log of its deliveries (which node learned it, and
/// when), and each round is a cursor that moves through this log.
class Rounds {
 public:
  explicit Rounds(const Schedule& schedule) : schedule_(schedule) {}

  /// A node must learn a version less than this long after it was published. Later times do not fit in the
  /// log.
  static constexpr Duration kLongest = Duration{1} << 36;

  /// `open` creates the log for the next version index. `close` frees a log when no node will send its
  /// version again.
  void open(Tick published) { logs_.push_back(std::make_unique<Log>(published)); }
  void close(VersionIndex version) { logs_[version].reset(); }

  /// Records that a node has learned a version. Calls must come in order of time.
  void learned(VersionIndex version, NodeId node, Tick at);

  /// A round of a version, and when the next node sends it.
  struct Due {
    Tick at = kNever;
    VersionIndex version = 0;
    Round round = 0;
    friend auto operator<=>(const Due&, const Due&) = default;
  };

  /// The round that is due next. Its `at` is `kNever` if there is none.
  Due next() const { return due_.empty() ? Due{} : due_.top(); }

  /// Calls `sends(node, learned_at)` for up to `max` nodes that send the round `due` at `until` or before.
  /// `due` must be the result of `next`.
  template <typename Sends>
  void take(const Due& due, Tick until, std::size_t max, Sends sends);

  /// Whether the version has rounds to come at any node for which `sends(node, learned_at)` is true.
  template <typename Sends>
  bool pending(VersionIndex version, Sends sends) const {
    const Log& log = *logs_[version];
    return std::ranges::any_of(log.deliveries, [&](std::uint64_t delivery) {
      return sends(node_of(delivery), log.time_of(delivery));
    });
  }

 private:
  static NodeId node_of(std::uint64_t delivery) { return static_cast<NodeId>(delivery & (kMaxNodes - 1)); }

  struct Log {
    explicit Log(Tick at) : published(at) {}

    Tick published;
    // The deliveries to nodes that have not sent their last round. Each is the time since `published` in the
    // high 36 bits, and the node in the low 28 bits.
    std::deque<std::uint64_t> deliveries = {};
    std::uint64_t gone = 0;                  // How many earlier deliveries were removed from `deliveries`.
    std::vector<std::uint64_t> passed = {};  // The cursors: `passed[r - 1]` nodes have sent round r.

    Tick time_of(std::uint64_t delivery) const { return published + static_cast<Tick>(delivery >> 28); }
    std::uint64_t end() const { return gone + deliveries.size(); }
  };

  void schedule(VersionIndex version, Round round);

  Schedule schedule_;
  std::vector<std::unique_ptr<Log>> logs_;  // By version. Null after `close`.
  std::priority_queue<Due, std::vector<Due>, std::greater<>> due_;
};

template <typename Sends>
void Rounds::take(const Due& due, Tick until, std::size_t max, Sends sends) {
  if (logs_[due.version] == nullptr) return due_.pop();
  Log& log = *logs_[due.version];
  std::uint64_t& passed = log.passed[due.round - 1];
  const Tick last = until - schedule_.offset(due.round);
  const std::uint64_t end = due.round == 1 ? log.end() : log.passed[due.round - 2];
  const std::uint64_t begin = passed;
  const std::uint64_t space = std::min<std::uint64_t>(end - begin, max);
  std::uint64_t taken = 0;  // A local variable, so that it stays in a register.
  for (auto delivery = log.deliveries.begin() + static_cast<std::ptrdiff_t>(begin - log.gone);
       taken < space && log.time_of(*delivery) <= last; ++taken, ++delivery)
    sends(node_of(*delivery), log.time_of(*delivery));
  passed += taken;
  due_.pop();
  if (passed < end) schedule(due.version, due.round);
  if (due.round < schedule_.rounds) {
    // If the next round's cursor had caught up with this one, that round was idle and must be scheduled
    // again.
    if (log.passed[due.round] == begin && passed != begin) schedule(due.version, due.round + 1);
    return;
  }
  log.deliveries.erase(log.deliveries.begin(),
                       log.deliveries.begin() + static_cast<std::ptrdiff_t>(passed - log.gone));
  log.gone = passed;
}

}  // namespace hearsay::batch
