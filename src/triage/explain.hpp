#pragma once

// Why versions were lost or expectations broken, and what would have saved them.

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

/// A message that would have told a version to a node that lacks it.
struct MissedMessage {
  Tick at;
  NodeId from;
  NodeId to;
  FaultId dropped_by;  ///< kNoFault: its receiver was down, or its connection broke
  bool garbled;        ///< it arrived, and its receiver rejected it
};

/// How one version spread.
struct VersionSpread {
  Version version;
  std::optional<metrics::VersionRecord> record = {};  ///< nothing: no node acknowledged it
  std::optional<metrics::Event> last = {};            ///< the event in which the last node learned it
  std::string wrong = {};                             ///< what a program did wrong with it
  std::vector<MissedMessage> missed = {};
};

/// The search for a seed that loses versions, or in which a program makes a mistake.
struct OtherSeeds {
  std::uint64_t seeds = 0;                  ///< how many of the next seeds lose nothing
  std::optional<std::uint64_t> loses = {};  ///< a seed that loses versions
};

/// What a failure needs, and how it comes about.
struct FailureCause {
  std::vector<std::string> needs = {};     ///< the run does not fail without any one of these faults
  std::vector<std::string> spares = {};    ///< it still fails without any one of these
  std::vector<std::string> timeline = {};  ///< only for programs
};

struct Explanation {
  std::size_t versions = 0;
  std::vector<Version> lost = {};
  std::vector<Version> late = {};  ///< These of the lost ones reached all nodes after the deadline.
  std::optional<std::vector<Version>> lost_live = {};  ///< of a scenario in the live world: what that lost
  bool has_real_time = false;  ///< programs ran in real time, so no run reproduces exactly

  /// Broken expectations, the gravest first. Of those on lost versions, it has only a mistake of a program.
  std::vector<verdict::Failure> failures = {};
  std::optional<FailureCause> cause = {};      ///< of the first of these, if no version is lost
  std::optional<OtherSeeds> other_seeds = {};  ///< if nothing is lost, and nothing fails

  std::optional<VersionSpread> followed = {};
  std::vector<page::Suggestion> suggestions = {};
  std::optional<double> usual = {};  ///< with remedies: the share of versions that commit under other seeds
};

/// Runs the scenario, and then variants of it. A model runs in the simulation. Follows `version`, if given.
/// After an interruption, returns the parts that are complete, or nothing if even the first run is not.
std::optional<Explanation> explain(runner::Runner& runner, const scenario::Scenario& scenario,
                                   std::optional<Version> version = {},
                                   runner::Listener& listener = runner::nobody());

}  // namespace hearsay::triage
