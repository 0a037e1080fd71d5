#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "metrics/commit_latencies.hpp"
#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/page/shown_fault.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::page {

/// What a running cluster sends to its page: each version once it is committed or lost, what
/// happened to nodes, and the status of the cluster. A new page gets the same history as an open one has.
class Feed {
 public:
  /// `scenario` and `recorder` must outlive the feed. `controls`: the page may change the cluster.
  Feed(const scenario::Scenario& scenario, Recorder& recorder, bool controls);

  /// The versions that are neither committed nor lost.
  struct Backlog {
    std::uint64_t versions = 0;
    std::uint64_t stuck = 0;        ///< those that a node lacks which must have them, and is down or paused
    std::set<NodeId> awaited = {};  ///< these nodes
  };

  /// The status of the cluster at one moment.
  struct Now {
    Tick at = 0;
    std::vector<NodeId> down = {};
    std::vector<metrics::FaultHits> hits = {};  ///< also of faults that are gone
    const metrics::CommitLatencies* latencies = nullptr;
    Backlog backlog = {};
  };

  /// These faults are in force from `now` on.
  void replace_faults(const std::vector<scenario::Fault>& faults, Tick now);

  /// Whether to send a version to the page now. That is so once it is committed or lost, or at once if it
  /// carries entries. It is sent again when more nodes have learned it, and when it settles.
  bool has_news(const metrics::VersionRecord& record, bool settled, Tick now);

  /// The JSON of that version.
  std::string version(const metrics::VersionRecord& record) const;

  /// Whether something has happened to a node since the last call.
  bool have_nodes_news();
  std::string node_events() const;

  /// It includes a recent version that is still open.
  std::string status(const Now& now);

  /// The JSON that a new page loads first. It includes the last versions.
  std::string recording(const Now& now) const;

 private:
  /// A version that carries entries. The recorder keeps how it spreads.
  struct Written {
    metrics::VersionRecord record;
    std::uint64_t learned = 0;  ///< how many learnings the page knows of
    Tick sent_at = 0;           ///< when they were sent
  };

  /// A version that is committed or lost.
  struct Decided {
    metrics::VersionRecord record;
    VersionSpread spread;
    Tick sent_at = 0;
  };
  using Order = std::pair<Tick, Version>;  // of publishing

  bool writes_have_news(const metrics::VersionRecord& record, Tick now);
  void forget_written();
  const VersionSpread* watch(Tick now);

  static constexpr std::size_t kMaxDecided = 200;  // as many as the page keeps
  static constexpr std::size_t kMaxWritten = 100;
  static constexpr Tick kTick = 100;  // microseconds

  const scenario::Scenario& scenario_;
  Recorder& recorder_;
  bool controls_;
  std::vector<ShownFault> faults_;  // in the order of their evidence
  std::map<Order, Decided> decided_;
  std::vector<NodeEvent> node_events_;
  std::vector<Written> written_;
  Version watched_ = 0;  // the open version that statuses show
};

}  // namespace hearsay::page
