#pragma once

// When clients write and read, and which client does. As in Maelstrom, a client always asks the same node,
// has one open request, and gives up on it after some time. A request waits until a client is free.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/random.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

/// How long a client waits for an answer.
inline constexpr Duration kClientWaits = 5 * kSecond;

class Schedule {
 public:
  /// Both must outlive it.
  Schedule(const scenario::Scenario& scenario, const Cluster& cluster);

  /// When `take` next has something to do.
  Tick next() const;

  /// The request that is due, if a client is free for it. That client then waits for the answer to `number`.
  /// Numbers must rise.
  std::optional<Request> take(std::uint64_t number);

  /// The request got its answer, or will get none. It need not be one of `take`.
  void close(std::uint64_t number);

  /// Drops the requests that are left.
  void stop() { is_stopped_ = true; }

  bool is_done() const { return due() == kNever && waiting_.empty(); }
  std::uint32_t clients() const { return clients_; }

 private:
  struct Waiting {
    Request request;
    Tick gives_up;
  };

  bool reads_next() const;
  Tick due() const;
  std::optional<NodeId> free_node(NodeId first) const;
  void give_up();

  const scenario::Publish& publish_;
  const Cluster& cluster_;
  Key key_;
  std::uint32_t clients_;
  std::uint32_t next_client_;
  std::vector<std::deque<std::uint32_t>> free_;  // clients, by node; only nodes that have clients
  std::map<std::uint64_t, Waiting> waiting_;     // by number
  std::vector<double> reads_;  // each after how many writes, with a fraction; the next is last
  Slot written_ = 0;
  bool is_stopped_ = false;
};

}  // namespace hearsay::workload
