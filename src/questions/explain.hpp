#pragma once

// Why versions were lost, and what would have saved them.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "measure/event.hpp"
#include "measure/outcome.hpp"
#include "page/recording.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::questions {

/// A message that would have told a version to a node that lacks it.
struct MissedMessage {
  Tick at;
  NodeId from;
  NodeId to;
  Fate fate;     ///< kGoesOn: its receiver was down, or its connection broke
  bool garbled;  ///< it arrived, and its receiver rejected it
};

/// How one version spread.
struct Followed {
  Version version;
  std::optional<measure::VersionRecord> record = {};  ///< nothing: no node acknowledged it
  std::optional<measure::Event> last = {};            ///< the event in which the last node learned it
  std::string wrong = {};                             ///< what a program did wrong with it
  std::vector<MissedMessage> missed = {};
};

/// The search for a seed that loses versions.
struct OtherSeeds {
  std::uint64_t seeds = 0;                  ///< how many of the next seeds lose nothing
  std::optional<std::uint64_t> loses = {};  ///< a seed that loses versions
};

struct Explanation {
  std::size_t versions = 0;
  std::vector<Version> lost = {};
  std::optional<std::vector<Version>> lost_live = {};  ///< of a scenario in the live world: what that lost
  bool has_real_time = false;  ///< programs ran in real time, so no run repeats exactly
  std::string crash = {};      ///< if versions are lost: the first crash of a program

  // If no version is lost, at most one of these three says more.
  std::optional<measure::Finding> flaw = {};
  std::vector<verdict::Judged> failing = {};
  std::optional<OtherSeeds> other_seeds = {};

  std::optional<Followed> followed = {};
  std::vector<page::Remedy> remedies = {};
  std::optional<double> usual = {};  ///< with remedies: the share of versions that commit under other seeds
};

/// Runs the scenario, and then variants of it. A model runs in the simulation. Follows `version`, if given.
/// After an interruption, returns the parts that are complete, or nothing if even the first run is not.
std::optional<Explanation> explain(runner::Runner& runner, const scenario::Scenario& scenario,
                                   std::optional<Version> version = {},
                                   runner::Listener& listener = runner::nobody());

}  // namespace hearsay::questions
