#pragma once

// Builds the notes for a result that is compared with a baseline or a reference row.

#include <string>
#include <string_view>
#include <vector>

#include "report/check/check.hpp"

namespace hearsay::report {

/// Returns the notes of `result`, with inconclusive expectations downgraded to `Level::not_checked`, since
/// they do not make a comparison inconclusive. Only an expectation that no run evaluated does, and the caller
/// adds the note for that.
Notes notes_of_compared(const Result& result);

/// Adds notes on the metrics whose change is tolerated, and on those that were not compared. Also adds one
/// note that lists all worse metrics, or if there are none, all undecided ones. `other` names what the result
/// is compared with, such as "the reference row". `show` is the command that runs the scenario once, without
/// `--seed`.
void add_changes(const std::vector<regression::Change>& changes, std::string_view other,
                 const std::string& show, Notes& notes);

}  // namespace hearsay::report
