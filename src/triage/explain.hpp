#pragma once

// The logic of `hearsay explain`: why versions were lost or expectations were violated, and which changes
// would have prevented it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"
#include "report/page/recording.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// A message that would have delivered a version to a node that is missing it.
struct MissedMessage {
  Tick at;
  NodeId from;
  NodeId to;
  /// `kNoFault` if no fault dropped it, as when the receiver was down or the connection broke.
  FaultId dropped_by;
  bool garbled;  ///< Whether it arrived corrupted, and the receiver rejected it.
};

/// How one version spread through the cluster.
struct VersionSpread {
  Version version;
  std::optional<metrics::VersionRecord> record = {};  ///< Empty if no node acknowledged the version.
  std::optional<metrics::Event> last = {};  ///< The event in which the last node learned the version.
  std::string wrong = {};                   ///< The text of a violation that concerns the version, or empty.
  std::vector<MissedMessage> missed = {};
};

/// The result of trying the following seeds, to find one that loses versions or shows a violation.
struct OtherSeeds {
  std::uint64_t seeds = 0;                  ///< How many of the following seeds pass in a row.
  std::optional<std::uint64_t> loses = {};  ///< The first seed that does not pass, if one was found.
};

/// Which faults a failure needs, and how it comes about.
struct FailureCause {
  /// The faults whose removal, each on its own, makes the failure go away.
  std::vector<std::string> needs = {};
  std::vector<std::string> spares = {};    ///< The faults that can each be removed while the failure remains.
  std::vector<std::string> timeline = {};  ///< Empty for built-in nodes.
};

struct Explanation {
  std::size_t versions = 0;
  std::vector<Version> lost = {};
  std::vector<Version> late = {};  ///< The lost versions that reached all nodes after their deadline.
  /// For a scenario in the live world: the versions that the live run lost.
  std::optional<std::vector<Version>> lost_live = {};
  bool has_real_time = false;  ///< Whether programs ran in real time, so that no run repeats exactly.

  /// The violated expectations, the most severe first. Those that merely restate `lost` are omitted.
  std::vector<verdict::Failure> failures = {};
  std::optional<FailureCause> cause = {};      ///< The cause of the first failure, if no version is lost.
  std::optional<OtherSeeds> other_seeds = {};  ///< Set only if nothing is lost and nothing fails.

  std::optional<VersionSpread> followed = {};
  std::vector<page::Suggestion> suggestions = {};
  /// The commit rate of the unchanged scenario under other seeds. Set only if there are suggestions.
  std::optional<double> usual = {};
};

/// Runs the scenario, and then variants of it. Built-in nodes run in the simulation. If `version` is given,
/// its spread is traced too. After an interruption, returns the parts that are complete, or nothing if even
/// the first run is not.
std::optional<Explanation> explain(runner::Runner& runner, const scenario::Scenario& scenario,
                                   std::optional<Version> version = {},
                                   runner::Listener& listener = runner::nobody());

}  // namespace hearsay::triage
