#pragma once

// How much it takes to make a program fail: which faults, how long, how many nodes and writes.

#include <string>
#include <vector>

#include "questions/try/attempt.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

struct Thresholds {
  Attempt mildest;                 ///< the mildest variant that was seen to fail
  std::vector<std::string> lines;  ///< "survives a partition of 9s, fails from 11s on"
};

/// Makes one thing of a failing attempt milder at a time. The seed stays the same. A line says "survives"
/// only of a run that passed. Stops after `most`.
Thresholds find_thresholds(runner::Runner& runner, const Subject& subject, const Attempt& failing,
                           Duration most, runner::Listener& listener = runner::nobody());

/// What the attempt does that Maelstrom does not, as a sentence. Empty if Maelstrom can do all of it.
std::string beyond_maelstrom(const Attempt& attempt);

}  // namespace hearsay::questions
