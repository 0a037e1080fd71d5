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

/// When nodes send: `rounds` times, `first` after they learned a version and then every `interval`.
struct Schedule {
  Duration first = 0;
  Duration interval = 0;
  std::uint32_t rounds = 0;

  Duration offset(Round round) const { return first + (round - 1) * interval; }
};

/// The rounds that are still to come. A node has its rounds at fixed times after it learned a version, so
/// rounds are not events. Each version has a log of who learned it when, and each round goes through this log
/// at its own time.
class Rounds {
 public:
  explicit Rounds(const Schedule& schedule) : schedule_(schedule) {}

  /// A node must learn a version less than this long after its publish. Later times do not fit in the log.
  static constexpr Duration kLongest = Duration{1} << 36;

  /// `open`: a version enters under the next index. `close`: no node will send the version any more.
  void open(Tick published) { logs_.push_back(std::make_unique<Log>(published)); }
  void close(VersionIndex version) { logs_[version].reset(); }

  /// A node learned a version. Calls must come in order of time.
  void learned(VersionIndex version, NodeId node, Tick at);

  /// A round of a version, and when the next node has it.
  struct Due {
    Tick at = kNever;
    VersionIndex version = 0;
    Round round = 0;
    friend auto operator<=>(const Due&, const Due&) = default;
  };

  /// The round that is due next. Its `at` is kNever if there is none.
  Due next() const { return due_.empty() ? Due{} : due_.top(); }

  /// Calls `sends(node, when it learned)` for the nodes that have this round at `until` or before, but for no
  /// more than `max`. `due` must be what `next` gave.
  template <typename Sends>
  void take(const Due& due, Tick until, std::size_t max, Sends sends);

  /// Whether this version has rounds to come for any node where `sends(node, when it learned)` is true.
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
    std::deque<std::uint64_t> deliveries = {};  // of nodes whose last round is to come, 8 bytes each
    std::uint64_t gone = 0;                     // how many learnings were removed before them
    std::vector<std::uint64_t> passed = {};     // by round - 1: how many learnings had that round

    Tick time_of(std::uint64_t delivery) const { return published + static_cast<Tick>(delivery >> 28); }
    std::uint64_t end() const { return gone + deliveries.size(); }
  };

  void schedule(VersionIndex version, Round round);

  Schedule schedule_;
  std::vector<std::unique_ptr<Log>> logs_;  // by version; null once it is closed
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
  std::uint64_t taken = 0;  // a local stays in a register
  for (auto delivery = log.deliveries.begin() + static_cast<std::ptrdiff_t>(begin - log.gone);
       taken < space && log.time_of(*delivery) <= last; ++taken, ++delivery)
    sends(node_of(*delivery), log.time_of(*delivery));
  passed += taken;
  due_.pop();
  if (passed < end) schedule(due.version, due.round);
  if (due.round < schedule_.rounds) {
    // If the next round had caught up with this one, it has work again.
    if (log.passed[due.round] == begin && passed != begin) schedule(due.version, due.round + 1);
    return;
  }
  log.deliveries.erase(log.deliveries.begin(),
                       log.deliveries.begin() + static_cast<std::ptrdiff_t>(passed - log.gone));
  log.gone = passed;
}

}  // namespace hearsay::batch
