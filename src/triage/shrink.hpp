#pragma once

// Finds the smallest scenario that still fails, and describes its timeline. testgen/minimize.hpp chooses the
// candidates (smaller scenarios to try), and this code runs and evaluates them.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runner/runner.hpp"
#include "testgen/minimize.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// A shrinking candidate that showed a different new failure. Its run may have ended early, so a further run
/// must confirm that failure.
struct OtherFailure {
  std::string signature;
  testgen::TestCase test;
};

struct ShrinkResult {
  std::string toml = {};                   ///< The smallest scenario.
  std::vector<std::string> timeline = {};  ///< What happens in its run, in lines of at most 76 columns.
  std::uint32_t runs = 0;                  ///< The number of runs that shrinking took.

  /// Whether shrinking stopped early, so that a smaller failing scenario may exist.
  bool may_shrink = false;
  testgen::TestCase test = {};              ///< The smallest scenario as a test case.
  verdict::Failure failure = {};            ///< The failure, as the smallest run shows it.
  std::vector<verdict::Failure> bugs = {};  ///< All bugs of the smallest run.
  /// The outcome of the smallest run, without its run log and its per-run values of expectations (see
  /// `bare_copy_of`).
  std::shared_ptr<const metrics::Outcome> outcome = {};

  // How severe the faults must be. Empty for built-in nodes.
  std::vector<testgen::Threshold> thresholds = {};
  /// The steps that the scenario still had when `thresholds` were measured. Later passes may remove more.
  std::vector<testgen::TestStep> steps = {};
};

/// A run need not wait its whole recovery period for a failure that an earlier run has shown. Once the
/// failure has persisted this long, it counts, and the run can end. As a result, the counts of `--keep-going`
/// may include runs that were merely slow. `min_persistence_after` applies instead if runs have shown how
/// soon the cluster recovers from that failure.
inline constexpr Duration kMinPersistence = 20 * kSecond;

/// Replaces `kMinPersistence` for a failure from which a cluster has been seen to recover after
/// `recovered_after`.
inline Duration min_persistence_after(Duration recovered_after) {
  return std::max(kMinPersistence / 2, recovered_after * 3 / 2);
}

/// What the candidates have cost and revealed, whether or not a smaller run was found.
struct ShrinkNotes {
  std::uint64_t work = 0;
  std::vector<OtherFailure> others = {};  ///< The first candidate with each other signature.
  /// The signatures that some candidate showed without also showing the failure being shrunk.
  std::set<std::string> without_target = {};
};

/// What a search has learned about the program, which lets candidates end sooner.
struct ShrinkHints {
  /// A candidate with servers counts as failing once the failure has persisted this long. In the final,
  /// smallest run the failure must outlast the whole recovery period.
  Duration min_persistence = kMinPersistence;

  /// The signatures that the search has already found. A candidate waits only `kMinPersistence` for them to
  /// clear.
  std::set<std::string> seen = {};

  /// Whether candidates detect hangs with a shortened timeout (`RunLimits::has_short_hangs`) even if the
  /// failure being shrunk is not a hang.
  bool has_short_hangs = false;
  /// Whether a healthy node exceeds the short hang timeout, so that no run may use it.
  bool computes_long = false;
};

struct ShrinkPlan {
  /// The work budget of all candidates. The final, smallest run is made even if it is spent.
  std::optional<std::uint64_t> max = {};
  std::uint32_t min_runs = 0;  ///< The number of candidates that run even if they exceed `max`.
  /// Whether the cluster size stays the same while the minimizer measures how severe the faults must be.
  bool keeps_nodes = false;

  /// The signature of the failure to preserve. If empty, that of the first new failure.
  std::string signature = {};

  /// The extended recovery period that the failure has outlasted. The result uses it, although most
  /// candidates use a shorter one.
  std::optional<Duration> extended_recovery_period = {};

  /// If set, an interruption only stops the shrinking, and the smallest failing run so far becomes the
  /// result. The function returns a guard; while that lives, the runner ignores the interruption.
  std::function<std::shared_ptr<void>()> undisturbed = {};

  ShrinkHints hints = {};

  /// If not null, `shrink` adds its notes here.
  ShrinkNotes* notes = nullptr;

  /// Receives the approximate share of the work that is done.
  std::function<void(double share)> advanced = {};

  /// The outcome of the failing scenario if it has already run, or null. It must outlive the call.
  const metrics::Outcome* failed = nullptr;

  /// Makes the final run of the smallest scenario. See `runner::Job`.
  runner::Run run_smallest = runner::run_in_its_world;
};

/// Loads a test case as a scenario, with the file name and node command of `original`. Returns nothing if the
/// test case is invalid.
std::optional<scenario::Scenario> variant_of(const scenario::Scenario& original,
                                             const testgen::TestCase& test);

/// Makes a scenario smaller for as long as it violates the same expectation with the same signature (see
/// target.hpp). Returns nothing if the scenario does not fail. It also returns nothing after an interruption,
/// unless `plan.undisturbed` is set.
std::optional<ShrinkResult> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                                   runner::Listener& listener = runner::nobody(),
                                   const ShrinkPlan& plan = {});

}  // namespace hearsay::triage
