#pragma once

// Decides whether each row of `compare`, `sweep` and `report` is better or worse than another.

#include <cstddef>
#include <cstdint>
#include <string>

#include "report/compare/comparison.hpp"

namespace hearsay::compare {

/// Marks the reference row, and gives every other row its result relative to it, unless either was
/// interrupted. If no row really differs, the probability that any row is reported worse is at most `error`,
/// even though the rows are compared again after each batch of runs.
void set_against(report::ComparisonResult& comparison, std::size_t reference,
                 double error = regression::kFalseAlarm);

/// If both the loss rate and other settings vary, compares each row with the row that has the reference's
/// other settings and the same loss rate.
void compare_at_equal_loss(report::ComparisonResult& comparison, std::size_t reference);

/// Marks the row that is better than every other row, if there is one.
void mark_winner(report::ComparisonResult& comparison);

/// What a comparison leaves undecided.
struct OpenComparisons {
  /// The estimated runs that would decide each row that may be worse. 0 if there is no such row.
  std::uint64_t runs = 0;
  std::string obstacle = {};  ///< The reason why no number of runs would decide some row, or empty.
  /// The smallest share of runs that a regression must affect for the comparison to notice it
  /// (`regression::visible_share`), in the least sensitive row.
  double visible_share = 0;
};

OpenComparisons find_undecided(const report::ComparisonResult& comparison);

/// Whether an undecided row looks worse than its reference. Without `--gate`, looking better also counts.
bool needs_more_runs(const report::ComparisonResult& comparison, const report::VariantResult& row,
                     const report::VariantResult& reference);

}  // namespace hearsay::compare
