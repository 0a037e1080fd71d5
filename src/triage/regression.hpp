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

/// A test has at least so many runs.
inline constexpr std::uint32_t kMinRunsOfTest = 10;

/// The bug that a test guards.
struct GuardedBug {
  std::string signature = {};  ///< It is empty if it is not known.
  std::optional<verdict::Failure> shown =
      {};  ///< It is empty if the run of the failure no longer shows the bug.
  std::vector<const scenario::MetricSpec*> evaluated = {};  ///< That run has judged these metrics.
  Duration longest_fault = 0;  ///< The longest fault of the run that found the bug, before it was shrunk.
};

/// Finds the failure or the warning with this signature in the run of `failure`. Without a signature, it
/// takes the gravest failure. `original` is the scenario that found the bug; it may be null.
GuardedBug guarded_bug(const scenario::Scenario& failure, const metrics::Outcome& run,
                       const std::string& signature, const scenario::Scenario* original);

/// Returns the keys of a test, as TOML. Its first run is that of `failure`. Its other runs have other
/// seeds, and nearby timings or longer faults. If `description` is not null, the test has only what differs
/// from that, and must extend it.
std::string regression_test(const scenario::Scenario& failure, const GuardedBug& bug,
                            const scenario::Scenario* description, std::uint32_t runs);

/// The same for the scenario that found the bug. It makes one run, and fails only by that bug.
std::string unshrunk_test(const scenario::Scenario& original, const GuardedBug& bug,
                          const scenario::Scenario* description);

struct ReproductionRate {
  std::uint32_t runs = 0;
  std::uint32_t showing = 0;  ///< So many runs show the bug.
  std::map<std::string, std::uint32_t> others =
      {};  ///< The number of failing runs, by signature, for other new bugs.
};

/// Runs a test with more and more seeds, until several runs have shown the bug with this signature, or until
/// it has become too long. Returns nothing if it is interrupted. Throws what a run threw.
std::optional<ReproductionRate> strength_of(runner::Runner& runner, const scenario::Scenario& test,
                                            const std::string& signature,
                                            runner::Listener& listener = runner::nobody());

}  // namespace hearsay::triage
