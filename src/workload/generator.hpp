#pragma once

// When clients write and read, and which client does. As in Maelstrom, a client always asks the same node,
// has one open request, and gives up on it after some time. A request waits until a client is free.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/random.hpp"
#include "history/history.hpp"
#include "workload/kinds.hpp"
#include "workload/map.hpp"

namespace hearsay::workload {

/// How long a client waits for an answer.
inline constexpr Duration kClientWaits = 5 * kSecond;

/// How long Maelstrom waits, after its clients are done, before the last read.
inline constexpr Duration kMaelstromWaits = 10 * kSecond;

/// How long a run waits for the next message of a program that makes its own.
inline Duration wait_for_message(const scenario::Scenario& scenario) {
  return std::max(5 * kMinute, 2 * scenario.publish.interval);
}

class Generator final : public history::Observer {
 public:
  struct FaultSpan {
    Tick from;
    Tick until;
  };

  /// Both must outlive it.
  Generator(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// When `take` next has something to do.
  Tick next() const;

  /// The operation that is due, if a client is free for it. Invoke it before you call this again.
  std::optional<history::Operation> take(Tick now);

  /// Drops the operations that are left.
  void stop() { is_stopped_ = true; }

  /// Whether clients have sent all their requests, and wait for no answer.
  bool is_done() const { return due() == kNever && waiting_.empty() && !awaits_messages(); }

  /// Whether the program makes its own messages, and the run still waits for some.
  bool awaits_messages() const {
    return makes_messages_ && !is_stopped_ && written_ < scenario_.publish.versions;
  }

  /// When such a program last made one that counts.
  Tick last_message() const { return last_message_; }

  /// Between two rounds, clients begin nothing. Afterwards all their times are later by that pause.
  void pause() { is_paused_ = true; }
  void resume(Duration pause) {
    is_paused_ = false;
    delay_ += pause;
    last_message_ += pause;
  }
  bool is_idle() const { return is_paused_ ? waiting_.empty() : is_done(); }

 private:
  bool races_next() const;
  double place_of_write() const;
  bool reads_next() const;
  const Schedule::Write* scheduled() const;
  Tick due() const;
  std::optional<NodeId> free_place(NodeId first) const;
  Tick silent_at() const;
  void give_up(Tick now);

  const scenario::Scenario& scenario_;
  const history::History& history_;
  RandomKey key_;
  bool has_jitter_;  // each write falls anywhere in its interval, and not at its end
  std::uint32_t next_client_;
  std::vector<NodeId> asked_;                            // the nodes that have clients
  std::vector<std::deque<std::uint32_t>> free_;          // clients, by node
  std::map<std::uint64_t, history::Operation> waiting_;  // by number
  std::vector<double> reads_;     // each after how many writes, with a fraction; the next is last
  std::vector<FaultSpan> unmet_;  // These faults have met no write yet.
  KeyChooser keys_{scenario_, asked_.size()};
  VersionIndex written_ = 0;
  NodeId last_place_ = 0;  // of the node that got a write
  bool is_stopped_ = false;
  bool is_paused_ = false;
  Duration delay_ = 0;
  bool makes_messages_ = scenario::makes_messages(scenario_);
  Tick last_message_ = 0;
};

/// How long clients wait after the cluster has formed. Else their writes would fall in step with the timers
/// of a program. Consecutive seeds spread evenly over the range, and seed 1 has its low end.
Duration idle_time(const scenario::Scenario& scenario);

/// Whether a fault has times of its own, and so may aim at one write. Writes then have no jitter.
bool aims_at_writes(const scenario::Scenario& scenario);

/// The nodes to which clients write.
std::vector<NodeId> nodes_with_clients(const scenario::Scenario& scenario);

/// How many clients a Maelstrom program has.
inline std::uint32_t clients_of(const scenario::Scenario& scenario) {
  return scenario.clients.count.value_or(scenario.cluster.nodes);
}

}  // namespace hearsay::workload
