#pragma once

// Generates the load: it decides when clients write and read, and which client does. As in Maelstrom, a
// client always talks to the same node, has at most one request in flight, and gives up on it after a
// timeout. An operation that is due waits until a client is free.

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

/// The timeout of a client's request.
inline constexpr Duration kClientWaits = 5 * kSecond;

/// How long Maelstrom waits between the last operation of its clients and the final read.
inline constexpr Duration kMaelstromWaits = 10 * kSecond;

/// Returns how long a run waits for the next write of a program that makes its writes (messages) itself.
inline Duration wait_for_message(const scenario::Scenario& scenario) {
  return std::max(5 * kMinute, 2 * scenario.publish.interval);
}

class Generator final : public history::Observer {
 public:
  struct FaultSpan {
    Tick from;
    Tick until;
  };

  /// `scenario` and `history` must outlive this object.
  Generator(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// Returns when `take` should be called next, or `kNever`.
  Tick next() const;

  /// Returns the operation that is due, if a client is free for it. Invoke the operation before calling this
  /// again.
  std::optional<history::Operation> take(Tick now);

  /// Drops the remaining operations.
  void stop() { is_stopped_ = true; }

  /// Whether the clients have sent all their requests, and await no response.
  bool is_done() const { return due() == kNever && waiting_.empty() && !awaits_messages(); }

  /// Whether the program makes its writes itself, and the run is still waiting for some of them.
  bool awaits_messages() const {
    return makes_messages_ && !is_stopped_ && written_ < scenario_.publish.versions;
  }

  /// For a program that makes its writes itself: the time of its latest write that counts as a version of the
  /// run.
  Tick last_message() const { return last_message_; }

  /// Keeps clients from starting operations between two rounds. `resume` delays all remaining operations by
  /// the length of the pause.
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
  Tick gives_up_at() const;
  void give_up(Tick now);

  const scenario::Scenario& scenario_;
  const history::History& history_;
  RandomKey key_;
  bool has_jitter_;  // Whether each write falls at a random time in its interval, and not at the end.
  std::uint32_t next_client_;
  std::vector<NodeId> asked_;                            // The nodes that have clients.
  std::vector<std::deque<std::uint32_t>> free_;          // By node: the ids of its idle clients.
  std::map<std::uint64_t, history::Operation> waiting_;  // The operations in flight, by `Operation::number`.
  // The times of the remaining reads, in units of the write interval. They are in descending order, so the
  // next read is at the back.
  std::vector<double> reads_;
  std::vector<FaultSpan> faults_without_write_;  // The faults during which no write has begun yet.
  KeyChooser keys_{scenario_, asked_.size()};
  VersionIndex written_ = 0;
  NodeId last_place_ = 0;  // The index in `asked_` of the node that got the latest write.
  bool is_stopped_ = false;
  bool is_paused_ = false;
  Duration delay_ = 0;
  bool makes_messages_ = scenario::generates_own_writes(scenario_);
  Tick last_message_ = 0;
};

/// Returns how long clients wait after the cluster has formed. Without this wait, their writes would always
/// have the same phase relative to the program's timers. Consecutive seeds are spread evenly over the range
/// of waits, and seed 1 gets the shortest.
Duration idle_time(const scenario::Scenario& scenario);

/// Whether some fault has explicit times, and so may be meant to hit a particular write. Each write is then
/// made exactly at the end of its interval, instead of at a random time within it.
bool aims_at_writes(const scenario::Scenario& scenario);

/// Returns the nodes to which clients write.
std::vector<NodeId> nodes_with_clients(const scenario::Scenario& scenario);

/// Returns the number of clients of a Maelstrom program.
inline std::uint32_t clients_of(const scenario::Scenario& scenario) {
  return scenario.clients.count.value_or(scenario.cluster.nodes);
}

}  // namespace hearsay::workload
