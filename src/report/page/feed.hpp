#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "metrics/commit_latencies.hpp"
#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/page/shown_fault.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::page {

/// What a running cluster sends to its page: each version when it has settled, and the status of the cluster.
class Feed {
 public:
  /// `scenario` and `recorder` must outlive the feed. `controls`: the page may change the cluster.
  Feed(const scenario::Scenario& scenario, Recorder& recorder, bool controls);

  /// The status of the cluster at one moment.
  struct Now {
    Tick at = 0;
    std::uint64_t published = 0;
    std::uint64_t committed = 0;
    std::vector<NodeId> down = {};
    std::vector<NodeId> paused = {};
    metrics::MessageCounts messages = {};
    std::vector<metrics::FaultHits> hits = {};  ///< also of faults that are gone
    const metrics::CommitLatencies* latencies = nullptr;
  };

  /// These faults are in force from `now` on.
  void replace_faults(const std::vector<scenario::Fault>& faults, Tick now);

  /// Whether to send a version to the page now. That is so once it has settled. A version that carries
  /// entries is sent at once, and again when more nodes have learned it.
  bool has_news(const metrics::VersionRecord& record, bool settled, Tick now);

  /// The JSON of that version.
  std::string version(const metrics::VersionRecord& record) const;

  /// It includes a recent version that has not settled, with its commit if `has_news` has seen one.
  std::string status(const Now& now);

  /// The JSON that a new page loads first. It includes the last versions.
  std::string recording(const Now& now) const;

 private:
  /// A version that carries entries. The recorder keeps how it spreads.
  struct Written {
    metrics::VersionRecord record;
    std::uint64_t learned = 0;  ///< how many learnings the page knows of
    Tick told = 0;              ///< when they were sent
  };

  bool writes_have_news(const metrics::VersionRecord& record, Tick now);
  void forget_written();
  const VersionSpread* watch(Tick now);

  static constexpr std::size_t kMaxVersions = 100;  // and as many again that carry entries
  static constexpr Tick kTick = 100;                // microseconds

  const scenario::Scenario& scenario_;
  Recorder& recorder_;
  bool controls_;
  std::vector<ShownFault> faults_;  // in the order of their evidence
  std::deque<std::pair<metrics::VersionRecord, VersionSpread>> finished_;
  std::vector<Written> written_;
  std::map<Version, Tick> commits_;  // of the versions that have not settled; kNever: none yet
  Version watched_ = 0;              // the open version that statuses show
};

}  // namespace hearsay::page
