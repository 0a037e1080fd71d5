#pragma once

// Gives each metric of a comparison its status. `check`, `compare` and `sweep` all use this.
// docs/contributing/comparisons.md describes the steps.

#include <set>
#include <vector>

#include "regression/change.hpp"
#include "regression/metrics.hpp"
#include "regression/scenario_keys.hpp"

namespace hearsay::regression {

/// The newer side of a comparison. Its runs must not have been interrupted.
struct NewRuns {
  const scenario::Scenario& scenario;
  const metrics::Outcome& outcome;
  const verdict::ScenarioResult& evaluation;
};

struct ComparisonTerms {
  /// The probability that one statistical test reports a false regression: the command's total
  /// (`kFalseAlarm`), divided among its tests. See `parts_of_error`.
  double error;
  Keys old_keys = {};
  bool needs_same_metrics = false;  ///< Whether the new runs must measure each metric that the old ones did.
  /// Whether the runs stopped early. Weak evidence of a regression then makes the metric undecided, instead
  /// of passing.
  bool is_cut_short = false;
  /// The nodes that run the new program in the old runs too. A failure on such a node may be new even if the
  /// old runs have it.
  std::set<NodeId> unchanged_nodes = {};
  std::set<std::string> new_in_suite = {};  ///< The signatures that `new_failures_of_suite` has proved new.
  /// Whether the old runs were measured by a different method, so that Hearsay itself may cause any change.
  bool has_other_method = false;
  /// The planned number of runs, if the comparison may stop with fewer when nothing looks worse. Otherwise 0.
  /// See `UnpairedTest`.
  std::size_t stops_before = 0;
  /// Whether the old runs are too few to show that a crash is new, and no more of them will follow.
  bool has_few_old_runs = false;
};

/// Returns one change for each metric of either side.
std::vector<Change> compare(const Samples& stored, const NewRuns& now, const ComparisonTerms& terms);

/// Like `compare`, but only with the statistical tests, and without the rules of alarms.hpp, such as that a
/// new crash is a regression. The samples must be from servers, and have exact times. The study that measures
/// the tests' error rates uses this.
std::vector<Change> compare_samples(const Samples& before, const Samples& now, double error,
                                    std::size_t stops_before = 0);

/// Pools the scenarios of one program, and returns the signatures that no old run had and that are now too
/// frequent to be chance. `all` has the changes of each scenario.
std::set<std::string> new_failures_of_suite(const std::vector<const std::vector<Change>*>& all);

/// Returns `fail` if a change is worse, else `inconclusive` if one is undecided, else `pass`.
verdict::Verdict verdict_of(const std::vector<Change>& changes);

/// Returns the change whose worst run is most useful for debugging, or null if nothing is worse or undecided.
const Change* most_informative(const std::vector<Change>& changes);

/// Whether a change rules out calling the new side better: it is worse or undecided, or a rate has probably
/// fallen. No gain in speed makes up for that.
bool may_be_worse(const Change& change);

/// Returns the name of the first metric that is worse, or "".
std::string first_worse_in(const std::vector<Change>& changes);

/// Returns the name of the first metric that is better, or "". `reversed` is the comparison with the sides
/// swapped. Only significant statistics count: having fewer expectations is no gain, and a crash that does
/// not recur may just be rare.
std::string first_better_in(std::vector<Change> reversed);

/// Returns how many shares of the command's false-alarm probability this comparison needs: one per metric for
/// built-in nodes, and `kPartsOfProgram` for programs.
std::size_t parts_of_error(const Samples& before, const metrics::Outcome& now);

/// Returns the minimum number of runs that can show any change at this false-alarm probability.
std::uint64_t min_runs(double error);

/// Returns the comparison's sensitivity: the smallest share of runs that a regression must make clearly
/// worse, so that 95% of such comparisons would not pass. The old side has `runs_before` runs. `max_before`
/// and `max` are the runs to which the old and the new side would have grown if something had looked worse.
double visible_share(const metrics::Outcome& now, std::size_t runs_before, std::size_t max_before,
                     std::size_t max, double error, std::size_t stops_before = 0);

}  // namespace hearsay::regression
