#pragma once

// Gives each metric its status. `check`, `compare` and `sweep` all ask here. docs/contributing/comparisons.md
// shows the way.

#include <set>
#include <vector>

#include "regression/change.hpp"
#include "regression/metrics.hpp"
#include "regression/scenario_keys.hpp"

namespace hearsay::regression {

/// The newer side. Its runs must not be interrupted.
struct NewRuns {
  const scenario::Scenario& scenario;
  const metrics::Outcome& outcome;
  const verdict::ScenarioResult& evaluation;
};

struct ComparisonTerms {
  double error;  ///< One part of the command's chance of a false alarm. See `parts_of_error`.
  Keys old_keys = {};
  bool needs_same_metrics = false;  ///< The new runs must yield each metric of the old ones.
  bool is_cut_short = false;        ///< The runs end before their budget, so a hint of a loss is no pass.
  std::set<NodeId> unchanged_nodes =
      {};  ///< These run the new program on both sides, so their failures may be new.
  std::set<std::string> new_in_suite = {};  ///< All scenarios together have proved these failures new.
  bool has_other_method =
      false;                     ///< Other rules measured the old runs, so any change may be Hearsay's doing.
  std::size_t stops_before = 0;  ///< See UnpairedTest.
};

/// Returns one change for each metric of either side.
std::vector<Change> compare(const Samples& stored, const NewRuns& now, const ComparisonTerms& terms);

/// Applies only the statistics, to exact samples of servers. The study of their error rates uses this.
std::vector<Change> compare_samples(const Samples& before, const Samples& now, double error,
                                    std::size_t stops_before = 0);

/// Returns the signatures that no scenario had before, and that are now too frequent for chance. `all` has
/// the changes of each scenario of one program.
std::set<std::string> new_failures_of_suite(const std::vector<const std::vector<Change>*>& all);

/// Fails if a change is worse, and is inconclusive if one is undecided.
verdict::Verdict verdict_of(const std::vector<Change>& changes);

/// Returns the change whose worst run says most. It is null if nothing is worse or undecided.
const Change* most_informative(const std::vector<Change>& changes);

/// Whether a change forbids to call its side better: that side may lose more, however fast it is.
bool may_be_worse(const Change& change);

/// Returns the name of the first metric that is worse, or "".
std::string first_worse_in(const std::vector<Change>& changes);

/// Returns the name of the first metric that is better, or "". `reversed` leads from the new side to the old
/// one. Only statistics count: fewer expectations are no gain, and a crash that does not recur may only be
/// rare.
std::string first_better_in(std::vector<Change> reversed);

/// Returns how many parts of the command's error this comparison takes.
std::size_t parts_of_error(const Samples& before, const metrics::Outcome& now);

/// Returns the least number of runs that can show any change.
std::uint64_t min_runs(double error);

/// Returns the least share of clearly worse runs that keeps 19 of 20 such comparisons from passing. The other
/// side has `runs_before`. If something had looked worse, the sides would have grown to `max_before` and
/// `max` runs.
double visible_share(const metrics::Outcome& now, std::size_t runs_before, std::size_t max_before,
                     std::size_t max, double error, std::size_t stops_before = 0);

}  // namespace hearsay::regression
