#pragma once

// The logic of `hearsay check`: whether scenarios have regressed, against a stored baseline or an older
// build.
//
// It takes a first sample of each scenario. Then it repeatedly gives more runs to the scenario with the most
// evidence of a regression per unit of work. It stops at the first proven regression, or when no scenario
// needs more runs. A scenario needs its *first runs* (`CheckJob::runs`), and further ones while a metric
// looks worse.
//
// Two builds in virtual time run in *pairs*: the same scenario and seed on both. The first sample is one
// pair. A pair *agrees* if both builds send the same messages (`metrics::MessageOutline`), and no metric is
// worse. If all pairs agree, the check passes. Otherwise each scenario gets a second pair, and one with a
// pair that disagrees gets its first runs.
//
// A failure or warning that the baseline does not have must outlast the full recovery period in one run.
// Later runs with only such findings stop waiting sooner: after twice the longest time that the baseline has
// measured, but at least 40 s. The times that they measure are then lower bounds. Runs for a baseline always
// wait in full, and so do runs that have one of the baseline's findings.
//
// A run is ended as a "traffic storm" once it sends 30 times as much as the baseline. The time for which the
// cluster idles before the test begins has a separate limit, which also allows 30 times what the baseline
// sent in that time. The cluster's startup does not count, and the older build of `--against` has no limit.
//
// For simulated nodes, the allowed probability of reporting a false regression is divided equally among all
// metrics. The metric of an expectation that still holds is not tested for a decline.

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "regression/decide.hpp"
#include "report/check/check.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "store/baseline/baseline.hpp"

namespace hearsay::compare {

using regression::Keys;

/// What a check compares with what, for its messages and reports.
struct CheckTerms {
  std::string baseline = {};  ///< The path of the baseline file.
  /// An older checkout, or its command. For built-in nodes, it may also be another Hearsay executable.
  std::string against = {};
  std::string program = {};      ///< The version of this Hearsay.
  std::string base_commit = {};  ///< The Git commit of the older checkout, if it has one.
};

/// One scenario to measure, and what it is compared with.
struct CheckJob {
  scenario::Scenario scenario;
  Keys keys;
  std::uint32_t runs;  ///< The number of first runs: the planned sample, before any are added.
  std::optional<baseline::BaselineEntry> before = {};  ///< The old results. Empty if there are none yet.
  std::vector<std::string> notes = {};
  std::vector<std::string> gaps = {};
  std::vector<std::string> warnings = {};
  std::vector<std::string> set = {};  ///< The settings that the comparison has added to the scenario.

  bool against = false;  ///< Whether it is compared with an older build, instead of a baseline.
  std::optional<scenario::Scenario> older = {};  ///< With `against`: the same scenario with the older build.
  std::optional<Keys> older_keys = {};  ///< The keys of `older`, if that has a different description.
  /// Used instead of `older`: has another Hearsay executable measure the scenario. Returns nothing if
  /// interrupted.
  std::function<std::optional<baseline::BaselineEntry>()> measure_older = {};
  /// Whether a program may get more than `runs` runs, as far as the work budget allows, either to measure a
  /// new baseline or because it looks worse.
  bool adds_runs = false;
  std::set<NodeId> unchanged_nodes = {};  ///< The nodes that have the same command in `older` and `scenario`.

  bool stops_early = false;  ///< Whether both builds may stop before `runs` if their pairs agree.
  /// Whether `older` makes all `runs` even if the decision needs fewer, so that they can be cached for later
  /// checks.
  bool fills_cache = false;

  std::string why_alone = {};  ///< Why the older build cannot run this scenario, so that nothing is compared.

  bool is_missing_baseline() const { return !against && !before; }
  bool is_alone() const { return !why_alone.empty(); }

  void leave_alone(std::string why) {
    why_alone = std::move(why);
    older.reset();
    before.reset();
    stops_early = false;
  }
};

/// Gives each job its entry in the baseline, if there is one. Throws `InputError` if the two cannot be
/// compared. Records all other differences in the job's `notes`.
void attach_baseline(const baseline::Baseline& baseline, const CheckTerms& terms, std::vector<CheckJob>& all);

/// The result of one `CheckJob`. If neither member is set, the job did not run.
struct CheckJobResult {
  /// The result, without the commands that reproduce it and show it.
  std::optional<report::CheckResult> check = {};
  std::exception_ptr thrown = {};
};

/// Runs each scenario, and evaluates what has regressed. Returns one result for each job. The false-alarm
/// probability applies to all scenarios together. `of_older`, if not null, makes the runs of an older build
/// in virtual time. It is never used concurrently with `runner`.
std::vector<CheckJobResult> check(runner::Runner& runner, const std::vector<CheckJob>& all,
                                  const CheckTerms& terms, runner::Listener& listener = runner::nobody(),
                                  runner::Runner* of_older = nullptr);

struct NewBaseline {
  baseline::BaselineEntry entry = {};
  /// The comparison with the old baseline: the changes that storing `entry` would accept. The entry may be
  /// stored only if this has the verdict `pass`. Empty after an interruption.
  std::optional<report::CheckResult> check = {};
  std::exception_ptr thrown = {};
};

/// Measures each scenario for a new baseline, and compares it with the `old` baseline.
std::vector<NewBaseline> measure_baseline(runner::Runner& runner, const std::vector<CheckJob>& all,
                                          const baseline::Baseline& old, const CheckTerms& terms,
                                          runner::Listener& listener = runner::nobody());

/// Returns the reasons why a result must not become a baseline. Empty if it may.
std::vector<std::string> why_no_baseline(const report::Result& result);

}  // namespace hearsay::compare
