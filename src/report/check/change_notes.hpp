#pragma once

// The notes on a result that is compared with another one.

#include <string>
#include <string_view>
#include <vector>

#include "report/check/check.hpp"

namespace hearsay::report {

/// An undecided expectation is only a gap. One that no run has judged also gets a note from the caller.
Notes notes_of_compared(const Result& result);

/// Tells what is excused or not compared. One more note has all that is worse than `other`, or else all that
/// may be. `show` runs a seed.
void add_changes(const std::vector<regression::Change>& changes, std::string_view other,
                 const std::string& show, Notes& notes);

}  // namespace hearsay::report
