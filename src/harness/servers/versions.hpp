#pragma once

// Sends the writes to servers, and tracks through the request `read` which versions each node has.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/servers/own_messages.hpp"
#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Versions {
 public:
  /// The scenario's server must have `write` and `read`. All arguments must outlive this object.
  Versions(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
           history::History& history);

  /// Whether the scenario needs this object: clients write, or `read` is a subscription, a request whose
  /// response streams forever. A subscription is opened even in a run without writes, since a node may take
  /// part in the gossip only while it has a subscriber.
  static bool are_needed(const scenario::Scenario& scenario);

  /// Whether clients write in the load phase. If not, reads are evaluated only for the new writes at the end
  /// of the run.
  bool has_load() const { return scenario_.publish.versions > 0; }

  Watcher& watcher() { return watcher_; }
  const Watcher& watcher() const { return watcher_; }

  /// Returns the earliest time at which the run may begin, or kNever if that is not known yet. Each
  /// subscription needs a moment to become active, and each polled node needs a first read that shows its
  /// initial state.
  Tick may_begin() const;

  /// Null unless the program generates its own messages.
  OwnMessages* own_messages() { return own_ ? &*own_ : nullptr; }

  void write(const history::Operation& operation);
  bool has_open_writes() const { return !open_.empty(); }

  /// Notes that the node has run or has received a packet, so it may have new versions. If it is missing one
  /// and the run measures latency (`clients.timed`), the node is read soon, ahead of the polling interval
  /// `read.every`. That makes the latencies accurate.
  void mark_dirty(NodeId node);

  /// Completes the node's open writes with an unknown result. The caller cancels the node's requests.
  void went_down(NodeId node);

  /// Begins the final read: each polled node must respond to one more read.
  void ask_last();
  /// Returns the nodes that are up, but have not responded since `ask_last`, or whose subscription is not
  /// active.
  std::vector<NodeId> unresponsive_nodes() const;

  /// Whether any read has shown any version.
  bool has_read() const { return has_read_; }

  /// Returns an error if no write was acknowledged, or no read showed any write. Otherwise returns nothing.
  std::optional<std::string> why_nothing() const;

 private:
  void complete(std::uint64_t number, history::Operation::Result result, const std::string& error);
  void mark_all_dirty();
  void see(const Matches& matches);
  std::vector<VersionIndex> numbers_in(const Matches& matches);
  std::vector<VersionIndex> names_in(const Matches& matches, OwnMessages& own);
  void note_subscription(NodeId node);
  bool was_written(Version version, std::string_view key) const;
  void note_stray(NodeId node, Version value, const std::string& number);
  Duration gap_of_reads(Duration age) const;
  bool needs_first_read(NodeId node) const;
  bool is_missing_any(NodeId node) const;
  bool is_any_overdue() const;
  bool wants_read(NodeId node) const;
  Tick followed_from(NodeId node) const;

  const scenario::Scenario& scenario_;
  const Cluster& cluster_;
  Version unused_ = static_cast<Version>(scenario_.plan.unused_numbers);
  bool may_lose_ = scenario::is_map(scenario_) || scenario::expects_recovery(scenario_);
  Requests& requests_;
  history::History& history_;
  Watcher watcher_;
  std::optional<OwnMessages> own_;
  std::map<std::uint64_t, history::Operation> open_;  // Open writes, by operation number.
  std::vector<Tick> answered_;  // Per node, when its last answered read was sent; -1 if there is none.
  std::set<std::string> strays_;
  bool has_read_ = false;
  Tick last_from_ = -1;
  std::string refusal_;  // Why the first failed write failed.
};

}  // namespace hearsay::harness
