#pragma once

// Finds the smallest scenario that still fails, and tells its story. search/minimize.hpp chooses what to try.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runner/runner.hpp"
#include "search/minimize.hpp"

namespace hearsay::questions {

struct Smallest {
  std::string toml = {};                ///< the scenario
  std::vector<std::string> story = {};  ///< what happens in it, in lines of at most 76 characters
  std::uint32_t runs = 0;               ///< how many runs it took to find it

  // Only for programs.
  std::vector<search::Threshold> thresholds = {};
  std::vector<search::Step> steps = {};  ///< those that are left at these thresholds
};

/// How long a failure must last to count as one that was seen before, unless runs have shown how soon time
/// mends it.
inline constexpr Duration kToShowAgain = 20 * kSecond;

/// The same if time has mended a failure with that signature after this long.
inline Duration to_show_again(Duration mended_after) {
  return std::max(kToShowAgain / 2, mended_after * 3 / 2);
}

struct ShrinkPlan {
  std::optional<std::uint64_t> most = {};  ///< steps of work; it stops then, even if a smaller run may exist
  bool keeps_nodes = false;                ///< while it finds the thresholds

  bool only_thresholds = false;  ///< the result has no story
  std::string signature = {};    ///< of the failure that must remain; empty: of the first new one

  /// The quiet time after which the failure was still there. The result has it, though most runs have a
  /// shorter one.
  std::optional<Duration> patience = {};

  /// A candidate with servers fails once the failure has lasted for so long. The result must outlast its
  /// whole quiet time.
  Duration to_show = kToShowAgain;

  /// Of the scenario, if it has run. It must outlive the call.
  const measure::Outcome* failed = nullptr;

  /// Adds something to the one run that plays the result. See runner::Job.
  std::function<runner::Run(const runner::Run& world)> wrap = {};
};

/// The scenario of a test case, with the file and the command of the one that it comes from. Nothing if it is
/// not valid.
std::optional<scenario::Scenario> variant_of(const scenario::Scenario& original,
                                             const search::TestCase& test);

/// Makes a scenario smaller as long as it breaks the same expectation with the same signature: see
/// target.hpp. Returns nothing if the scenario does not fail, or if interrupted.
std::optional<Smallest> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                               runner::Listener& listener = runner::nobody(), const ShrinkPlan& plan = {});

}  // namespace hearsay::questions
