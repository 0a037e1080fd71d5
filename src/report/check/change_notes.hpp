#pragma once

// Builds the notes for a result that is compared with a baseline or a reference row.

#include <string>
#include <string_view>
#include <vector>

#include "report/check/check.hpp"

namespace hearsay::report {

/// Returns the notes of `result`, with inconclusive expectations downgraded to `Level::not_checked`, since
/// they do not block a comparison. The caller adds an inconclusive note for each expectation that no run
/// evaluated.
Notes notes_of_compared(const Result& result);

/// Adds notes on the metrics that are tolerated or not compared. Also adds one note that lists all worse
/// metrics, or if there are none, all undecided ones. `other` names the other side of the comparison, and
/// `show` is the command that runs the scenario once, without `--seed`.
void add_changes(const std::vector<regression::Change>& changes, std::string_view other,
                 const std::string& show, Notes& notes);

}  // namespace hearsay::report
