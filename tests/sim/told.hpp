#pragma once

// The results of a run as text that tests can compare and print.

#include <string>
#include <vector>

#include "measure/event.hpp"
#include "measure/outcome.hpp"

namespace hearsay::sim {

/// Runs a scenario as a user would write it.
measure::Outcome run_text(const std::string& toml);

/// All values of an outcome, line by line, except for the digest of events.
std::string told(const measure::Outcome& outcome);

/// The first event in which two runs differ, as it is in each of them. Empty: there is none.
std::string difference(const std::vector<measure::Event>& one, const std::vector<measure::Event>& other);

}  // namespace hearsay::sim
