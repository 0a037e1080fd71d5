#pragma once

// The results of a run as text that tests can compare and print.

#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::sim {

/// Runs a scenario as a user would write it.
metrics::Outcome run_text(const std::string& toml);

/// All values of an outcome, line by line, except for the digest of events.
std::string told(const metrics::Outcome& outcome);

/// The first event in which two runs differ, as it is in each of them. Empty: there is none.
std::string difference(const std::vector<metrics::Event>& one, const std::vector<metrics::Event>& other);

}  // namespace hearsay::sim
