#pragma once

// What a pass of `hearsay try` means, and what it does not.

#include <string>
#include <vector>

#include "questions/try/try.hpp"

namespace hearsay::questions {

/// A sentence with the faults and the checks of a trial.
std::string what_was_covered(const Trial& trial, const Subject& subject);

struct Gap {
  std::string what;    ///< "who is believed alive"
  std::string remedy;  ///< "\"members\" in [nodes]"
};

/// What the description, the options or the time did not let it test.
std::vector<Gap> gaps_of(const Trial& trial, const Subject& subject);

}  // namespace hearsay::questions
