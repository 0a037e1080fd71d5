#pragma once

// Finds the smallest scenario that still fails, and tells its timeline. testgen/minimize.hpp chooses what to
// try.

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

/// A candidate of the minimizer that has shown another new failure. It had a short ending, so only a further
/// run can confirm that.
struct OtherFailure {
  std::string signature;
  testgen::TestCase test;
};

struct ShrinkResult {
  std::string toml = {};                   ///< the scenario
  std::vector<std::string> timeline = {};  ///< what happens in it, in lines of at most 76 characters
  std::uint32_t runs = 0;                  ///< how many runs it took to find it

  bool may_shrink = false;                  ///< The budget ran out before the minimizer came to its end.
  testgen::TestCase test = {};              ///< It is the scenario as a value.
  verdict::Failure failure = {};            ///< The run of the scenario has shown it.
  std::vector<verdict::Failure> bugs = {};  ///< That run has these.
  std::shared_ptr<const metrics::Outcome> outcome =
      {};  ///< It is that of this run, without a run log and `run_values`.

  // Only for programs.
  std::vector<testgen::Threshold> thresholds = {};
  std::vector<testgen::TestStep> steps = {};  ///< those that are left at these thresholds
};

/// How long a failure must last to count as one that was seen before, unless runs have shown how soon time
/// mends it. So the counts of --keep-going may include runs that were only slow.
inline constexpr Duration kToShowAgain = 20 * kSecond;

/// The same if time has mended a failure with that signature after this long.
inline Duration to_show_again(Duration recovered_after) {
  return std::max(kToShowAgain / 2, recovered_after * 3 / 2);
}

/// What the candidates have cost and shown, whether or not a smaller run was found.
struct ShrinkNotes {
  std::uint64_t work = 0;
  std::vector<OtherFailure> others = {};  ///< It has the first candidate with each signature.
  std::set<std::string> without_target =
      {};  ///< A candidate has shown these signatures, but not the failure that is shrunk.
};

/// What a search has learned of the program. It lets candidates end sooner.
struct ShrinkHints {
  /// A candidate with servers fails once the failure has lasted for so long. The result must outlast its
  /// whole quiet time.
  Duration to_show = kToShowAgain;

  /// The search has shown these signatures, so a candidate waits for them only kToShowAgain.
  std::set<std::string> seen = {};

  bool has_short_hangs = false;  ///< Candidates have them also if the failure is no hang.
  bool computes_long = false;    ///< A healthy node outlasts the short bound of a hang, so no run has that.
};

struct ShrinkPlan {
  std::optional<std::uint64_t> max =
      {};                      ///< The steps of work of all candidates. The result is played even after that.
  std::uint32_t min_runs = 0;  ///< So many candidates run even if they exceed that.
  bool keeps_nodes = false;    ///< while it finds the thresholds

  std::string signature = {};  ///< of the failure that must remain; empty: of the first new one

  /// The quiet time after which the failure was still there. The result has it, though most runs have a
  /// shorter one.
  std::optional<Duration> extended_recovery_period = {};

  /// With this, an interruption ends only the search, and the smallest failing run so far is the result. The
  /// runner ignores the interruption while the returned object lives.
  std::function<std::shared_ptr<void>()> undisturbed = {};

  ShrinkHints hints = {};

  /// If it is not null, the call adds its notes there.
  ShrinkNotes* notes = nullptr;

  /// Hears that about this share of the work is done.
  std::function<void(double share)> advanced = {};

  /// Of the scenario, if it has run. It must outlive the call.
  const metrics::Outcome* failed = nullptr;

  /// Makes the one run of the smallest scenario. See runner::Job.
  runner::Run run_smallest = runner::run_in_its_world;
};

/// The scenario of a test case, with the file and the command of the one that it comes from. Nothing if it is
/// not valid.
std::optional<scenario::Scenario> variant_of(const scenario::Scenario& original,
                                             const testgen::TestCase& test);

/// Makes a scenario smaller as long as it breaks the same expectation with the same signature: see
/// target.hpp. Returns nothing if the scenario does not fail, or if interrupted without `undisturbed`.
std::optional<ShrinkResult> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                                   runner::Listener& listener = runner::nobody(),
                                   const ShrinkPlan& plan = {});

}  // namespace hearsay::triage
