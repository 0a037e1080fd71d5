#pragma once

// What a pass of `hearsay try` means, and what it does not.

#include "questions/try/try.hpp"
#include "report/tried.hpp"

namespace hearsay::questions {

/// The faults and the checks of a trial, and what the description, the options or the time did not let it
/// test.
report::Tried::Coverage coverage_of(const Trial& trial, const Subject& subject);

}  // namespace hearsay::questions
