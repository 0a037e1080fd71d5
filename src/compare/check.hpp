#pragma once

// Whether scenarios got worse: since a baseline was measured, or against an older program.
//
// In a suite, each scenario begins with an eighth of its first runs, but at least two. It begins with one run
// if the program has sent three times as much as before. Once a scenario has regressed, only two more
// suspicious ones get their first runs. A frequent failure that is new, or that seems to be fixed, is still
// decided.
//
// Two builds in virtual time get only the runs that the decision needs. Both begin with the same few seeds.
// Where a trace differs, the older build gets all its first runs. The newer one gets more only while a metric
// looks worse. But if most traces are equal, the change acts only under some faults, and the scenarios with
// those get all their first runs.
//
// A new failure or warning must outlast the full recovery period in one run. Later runs that have only such
// findings stop waiting after twice the baseline's longest time, but at least 40 s. Their times are lower
// bounds. A baseline always waits in full, and so do the runs that have one of its findings.
//
// The wait before time 0 has its own limit for a storm, which also allows 30 times what the baseline sent in
// that wait. The start of the cluster does not count. The older program of `--against` has no limit.
//
// For simulated nodes, all metrics share the chance of a false alarm equally. A bound that holds adds no
// stricter test.

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "regression/decide.hpp"
#include "report/check/check.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "store/baseline/baseline.hpp"

namespace hearsay::compare {

using regression::Keys;

/// What the two sides of a check are called.
struct CheckTerms {
  std::string baseline = {};  ///< its file
  std::string against = {};   ///< an older checkout, or its command; for a model, also another hearsay
  std::string program = {};   ///< the version of this program
};

/// One scenario to measure, and what it is compared with.
struct CheckJob {
  scenario::Scenario scenario;
  Keys keys;
  std::uint32_t runs;                                  ///< The first ones.
  std::optional<baseline::BaselineEntry> before = {};  ///< nothing: there is none yet
  std::vector<std::string> notes = {};
  std::vector<std::string> gaps = {};
  std::vector<std::string> set = {};  ///< settings that the comparison has added to the scenario

  bool against = false;  ///< it is compared with an older program, not with a baseline
  std::optional<scenario::Scenario> older = {};  ///< with `against`: the scenario with the older program
  std::optional<Keys> older_keys = {};           ///< Those of `older`, if it has another description.
  /// Without `older`: lets the other hearsay measure it. Returns nothing if interrupted.
  std::function<std::optional<baseline::BaselineEntry>()> measure_older = {};
  bool adds_runs =
      false;  ///< A program gets more runs within the budget: for a baseline, or if it looks worse.
  std::set<NodeId> unchanged_nodes = {};  ///< `older` has the same command for these.

  bool stops_early = false;  ///< Without a hint, `older` and `scenario` end before their first runs.
  bool fills_cache = false;  ///< `older` gets all its first runs anyway.

  bool is_missing_baseline() const { return !against && !before; }
};

/// Gives each scenario its baseline, if there is one. Throws InputError if the two cannot be compared. Notes
/// all other differences in `notes`.
void attach_baseline(const baseline::Baseline& baseline, const CheckTerms& terms, std::vector<CheckJob>& all);

/// What came of one comparison. If it has neither member, it did not run.
struct CheckJobResult {
  std::optional<report::CheckResult> check = {};  ///< without the commands that repeat and show it
  std::exception_ptr thrown = {};
};

/// Measures each scenario, and judges what got worse. Returns one result for each. The probability of a false
/// alarm is for all scenarios together. `of_older` makes the runs of an older build in virtual time, unless
/// it is null. It never works at the same time as `runner`.
std::vector<CheckJobResult> check(runner::Runner& runner, const std::vector<CheckJob>& all,
                                  const CheckTerms& terms, runner::Listener& listener = runner::nobody(),
                                  runner::Runner* of_older = nullptr);

struct NewBaseline {
  baseline::BaselineEntry entry = {};
  /// It has what the block accepts. Unless it passes, the block must not be stored. There is none after an
  /// interruption.
  std::optional<report::CheckResult> check = {};
  std::exception_ptr thrown = {};
};

/// Measures each scenario for a baseline, and compares it with the `old` one.
std::vector<NewBaseline> measure_baseline(runner::Runner& runner, const std::vector<CheckJob>& all,
                                          const baseline::Baseline& old, const CheckTerms& terms,
                                          runner::Listener& listener = runner::nobody());

/// Returns why a result must not become a baseline, if it must not.
std::vector<std::string> why_no_baseline(const report::Result& result);

}  // namespace hearsay::compare
