#pragma once

// How the rows of `compare`, `sweep` and `report` stand against each other.

#include <cstddef>
#include <cstdint>
#include <string>

#include "report/compare/comparison.hpp"

namespace hearsay::compare {

/// Marks the reference, and gives every other row its relative result, unless one of the two was interrupted.
/// If no row differs, some row is worse at some look with a probability of at most `error`.
void set_against(report::ComparisonResult& comparison, std::size_t reference,
                 double error = regression::kFalseAlarm);

/// If the loss and other settings vary, compares each row with the settings of the reference at the loss of
/// that row.
void compare_at_equal_loss(report::ComparisonResult& comparison, std::size_t reference);

/// Marks the row that is better than every other row, if there is one.
void mark_winner(report::ComparisonResult& comparison);

/// What the standings of a comparison leave open.
struct OpenComparisons {
  std::uint64_t runs = 0;     ///< About so many runs would decide each row that may be worse. 0: none may.
  std::string obstacle = {};  ///< Why no number of runs would decide some row.
  double visible_share = 0;   ///< That of the row with the fewest runs.
};

OpenComparisons find_undecided(const report::ComparisonResult& comparison);

/// Whether an undecided row looks worse. Without a gate, it may also look better.
bool needs_more_runs(const report::ComparisonResult& comparison, const report::VariantResult& row,
                     const report::VariantResult& reference);

}  // namespace hearsay::compare
