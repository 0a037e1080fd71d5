#pragma once

// The notes on a result that is compared with another one.

#include <string>
#include <string_view>
#include <vector>

#include "report/check/check.hpp"

namespace hearsay::report {

/// An undecided expectation stops no comparison, so it is only a gap.
Notes notes_of_compared(const Result& result);

/// Tells what is excused or not compared. One more note has all that is worse than `other`, or else all that
/// may be. `show` runs a seed.
void add_changes(const std::vector<regression::Change>& changes, std::string_view other,
                 const std::string& show, Notes& notes);

}  // namespace hearsay::report
