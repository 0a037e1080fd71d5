#pragma once

// Fits a test that showed nothing to the pace of the program. One that rarely talks needs faults that last
// until it does, and one with long timeouts until they expire.

#include <optional>

#include "search/tester.hpp"

namespace hearsay::search {

bool needs_longer_fault(const Confirmation& run, const Tester& tester);

/// Returns nothing if the run has no result.
std::optional<Confirmation> run_with_longer_fault(const Confirmation& first, Tester& tester);

}  // namespace hearsay::search
