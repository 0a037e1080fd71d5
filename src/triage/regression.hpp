#pragma once

// Turns a failure into a regression test, and counts how many runs of that test show the bug.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// The minimum number of runs of a regression test.
inline constexpr std::uint32_t kMinRunsOfTest = 10;

/// The bug that a regression test guards against.
struct GuardedBug {
  std::string signature = {};  ///< Empty if unknown.
  /// The bug in the replay of the failure. Empty if the replay no longer shows it.
  std::optional<verdict::Failure> shown = {};
  std::vector<const scenario::MetricSpec*> evaluated = {};  ///< The metrics that the replay evaluated.
  /// The length up to which the test's runs stretch their faults: that of the longest fault before shrinking,
  /// but at least a minute for servers, and a second otherwise.
  Duration longest_fault = 0;
};

/// Finds the failure or warning with this signature in `run`, the replay of the scenario `failure`. Without a
/// signature, it takes the most severe failure. `original` is the scenario before shrinking, and may be null.
GuardedBug guarded_bug(const scenario::Scenario& failure, const metrics::Outcome& run,
                       const std::string& signature, const scenario::Scenario* original);

/// Returns a regression test as TOML. Its first run is exactly that of `failure`. The others have other
/// seeds, and slightly different timings or longer faults. If `description` is not null, the text has only
/// the keys that differ from it, and the caller must make the test extend it.
std::string regression_test(const scenario::Scenario& failure, const GuardedBug& bug,
                            const scenario::Scenario* description, std::uint32_t runs);

/// Like `regression_test`, but for the scenario before shrinking. The test makes one run, and only `bug` can
/// fail it.
std::string unshrunk_test(const scenario::Scenario& original, const GuardedBug& bug,
                          const scenario::Scenario* description);

struct ReproductionRate {
  std::uint32_t runs = 0;
  std::uint32_t showing = 0;  ///< The number of runs that show the bug.
  /// For each other new bug, by signature: the number of runs that show it.
  std::map<std::string, std::uint32_t> others = {};
};

/// Runs a regression test with more and more seeds, until several runs have shown the bug with this
/// signature, or a limit is reached. Returns nothing if interrupted. Rethrows any exception of a run.
std::optional<ReproductionRate> reproduction_rate_of(runner::Runner& runner, const scenario::Scenario& test,
                                                     const std::string& signature,
                                                     runner::Listener& listener = runner::nobody());

}  // namespace hearsay::triage
