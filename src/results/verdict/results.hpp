// The results of each run of programs, as rows: every figure in the table of checks, and every signature.
// Baselines and comparisons take all of them.
#pragma once

#include <string>
#include <vector>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// Fills `named`, `findings` and `slowest`.
void add_results(const measure::Outcome& outcome, Figures& figures);

/// The values of one figure in the pairs of runs that have judged it on both sides.
struct Pairs {
  Figures::Row before = {};
  Figures::Row now = {};
  std::vector<std::size_t> runs = {};  ///< The index of each pair among all runs.

  bool has_any_above_zero() const;
};

bool has_crash(const Figures& figures, std::size_t run);

/// A crash changes all times and all traffic, so those count only if both runs have one, or neither.
/// If the figure grows with the length of a run, the longer run of a pair may have more of it, in proportion.
Pairs pairs_of(const scenario::Figure& figure, const Figures& before, const Figures& now);
Pairs pairs_of(const Figures::Row& before, const Figures::Row& now);

/// Returns 1 for each run that has the signature. A fix may uncover what a bug has hidden. So a pair counts
/// as equal if each of its runs has a signature that the other lacks; the figures then decide.
std::map<std::string, Pairs> pairs_by_signature(const Figures& before, const Figures& now);

/// Names the results of `now` that `before` lacks.
std::vector<std::string> lacking_results(const Figures& before, const measure::Outcome& now);

}  // namespace hearsay::verdict
