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

/// Produces the JSON updates that a live cluster sends to its page: each version once it is committed or
/// lost, the events of nodes, and the cluster's status. The feed keeps recent history, so a newly opened page
/// shows the same as one that was already open.
class Feed {
 public:
  /// `scenario` and `recorder` must outlive the feed. `controls` is whether the page may change the cluster.
  Feed(const scenario::Scenario& scenario, Recorder& recorder, bool controls);

  /// The versions that are neither committed nor lost.
  struct Backlog {
    std::uint64_t versions = 0;
    std::uint64_t stuck = 0;        ///< The versions that wait for a required node that is down or paused.
    std::set<NodeId> awaited = {};  ///< The nodes that the stuck versions wait for.
  };

  /// The status of the cluster at one moment.
  struct Now {
    Tick at = 0;
    std::vector<NodeId> down = {};
    std::vector<metrics::FaultHits> hits = {};  ///< Includes faults that have been removed.
    const metrics::CommitLatencies* latencies = nullptr;
    Backlog backlog = {};
  };

  /// Sets the faults that are active from `now` on. Other faults are marked as removed, but stay in the list.
  void replace_faults(const std::vector<scenario::Fault>& faults, Tick now);

  /// Updates the feed with `record`, and returns whether to send the version to the page now. A version is
  /// first sent when it is committed or lost, or immediately if it carries key-value entries. It is sent
  /// again when more nodes have learned it, and when it settles.
  bool has_news(const metrics::VersionRecord& record, bool settled, Tick now);

  /// Returns the JSON of a version for which `has_news` has just returned true.
  std::string version(const metrics::VersionRecord& record) const;

  /// Takes new node events from the recorder, and returns whether there were any.
  bool have_nodes_news();
  std::string node_events() const;

  /// Returns the JSON of the cluster's status. It includes one recent version that is still spreading.
  std::string status(const Now& now);

  /// Returns the JSON that a newly opened page loads first. It includes the latest versions.
  std::string recording(const Now& now) const;

 private:
  /// A version that writes keys and values. The record of which nodes it reached (`VersionSpread`) stays in
  /// `recorder_`.
  struct Written {
    metrics::VersionRecord record;
    std::uint64_t learned = 0;  ///< The number of deliveries in the last update to the page.
    Tick sent_at = 0;           ///< The time of that update.
  };

  /// A version that is committed or lost.
  struct Decided {
    metrics::VersionRecord record;
    VersionSpread spread;
    Tick sent_at = 0;
  };
  using Order = std::pair<Tick, Version>;  // The sort key of versions: their time of publication.

  bool update_written(const metrics::VersionRecord& record, Tick now);
  void forget_written();
  const VersionSpread* watch(Tick now);

  static constexpr std::size_t kMaxDecided = 200;  // Matches `MOST_LIVES` in live.js.
  static constexpr std::size_t kMaxWritten = 100;
  static constexpr Tick kTick = 100;  // The unit of times in the JSON, in microseconds.

  const scenario::Scenario& scenario_;
  Recorder& recorder_;
  bool controls_;
  std::vector<ShownFault> faults_;  // In the same order as `Now::hits`.
  std::map<Order, Decided> decided_;
  std::vector<NodeEvent> node_events_;
  std::vector<Written> written_;
  Version watched_ = 0;  // The version, not yet committed or lost, whose progress `status` currently reports.
};

}  // namespace hearsay::page
