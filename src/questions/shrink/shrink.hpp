#pragma once

// Finds the smallest scenario that still fails. A failure is easier to understand with few nodes, few
// versions and one dropped message.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runner/progress.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// How much of something the failure needs, with the seed of the scenario.
struct Threshold {
  enum class Of : std::uint8_t { length, latency, nodes, writes, quiet, deltas };

  Of of;
  std::int64_t fails = 0;                   ///< the least value that was seen to fail
  std::optional<std::int64_t> passes = {};  ///< the greatest value below it that was seen to pass
  bool is_least = false;                    ///< the least value that is worth a try fails, too
  std::string fault = {};                   ///< whose length it is
};

struct Smallest {
  std::string toml = {};                ///< the scenario
  std::vector<std::string> story = {};  ///< what happens in it, in lines of at most 76 characters
  std::uint32_t runs = 0;               ///< how many runs it took to find it

  // Only for programs.
  std::vector<Threshold> thresholds = {};
  std::vector<std::string> faults = {};  ///< those that are left at these thresholds
};

struct ShrinkPlan {
  std::optional<Duration> most = {};             ///< it stops then, even if a smaller scenario may exist
  bool keeps_nodes = false;                      ///< while it finds the thresholds
  bool allows_other_losses = false;              ///< meanwhile, a lost version may get another cause
  std::optional<measure::Outcome> outcome = {};  ///< of the scenario, if that is known; it saves a run
  bool only_thresholds = false;                  ///< the result has no story
};

/// Makes a scenario smaller as long as it breaks the same expectation, with the same kind of finding: see
/// target.hpp. Returns nothing if the scenario does not fail, or if interrupted.
std::optional<Smallest> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                               runner::Listener& listener = runner::nobody(), const ShrinkPlan& plan = {});

}  // namespace hearsay::questions
