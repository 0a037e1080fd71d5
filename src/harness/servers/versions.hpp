#pragma once

// Writes the versions of a server, and watches where they show up.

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
  /// Its server must have `write` and `read`. All arguments must outlive this object.
  Versions(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
           history::History& history);

  /// Whether clients write or subscribe. A subscription stays open in a run without writes, since a node may
  /// take part only while it has one.
  static bool are_needed(const scenario::Scenario& scenario);

  /// Whether clients write before the last read. If not, no read is judged before the last writes.
  bool has_load() const { return scenario_.publish.versions > 0; }

  Watcher& watcher() { return watcher_; }
  const Watcher& watcher() const { return watcher_; }

  /// From when on time 0 may come: a subscription needs a moment, and a read must show what nodes begin with.
  /// kNever: some node is not followed yet.
  Tick may_begin() const;

  /// It is null unless the program makes its own messages.
  OwnMessages* own_messages() { return own_ ? &*own_ : nullptr; }

  void write(const history::Operation& operation);
  bool has_open_writes() const { return !open_.empty(); }

  /// The node has worked, or has got a packet, so it may show more. If it lacks a version, a timed run reads
  /// it soon, whatever "every" says. That gives true latencies.
  void mark_dirty(NodeId node);

  /// The node's requests are cancelled by others.
  void went_down(NodeId node);

  /// Reads that show all ask each node once more. `unresponsive_nodes` are the nodes that are up, and have
  /// not answered since, or that are not followed.
  void ask_last();
  std::vector<NodeId> unresponsive_nodes() const;

  /// Whether any read has shown any version.
  bool has_read() const { return has_read_; }

  /// The error if no write was acknowledged, or no read showed anything. Otherwise nothing.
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
  std::map<std::uint64_t, history::Operation> open_;  // by number
  std::vector<Tick> answered_;                        // by node: when the last read was sent that it answered
  std::set<std::string> strays_;
  bool has_read_ = false;
  Tick last_from_ = -1;
  std::string refusal_;  // why the first write failed
};

}  // namespace hearsay::harness
