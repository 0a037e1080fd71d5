#pragma once

// Repeats a test whose fault had no effect, with a longer fault. A program that rarely sends needs a fault
// that lasts until it does, and one with long timeouts needs a fault that lasts until they expire.

#include <optional>

#include "search/tester.hpp"

namespace hearsay::search {

bool needs_longer_fault(const Confirmation& run, const Tester& tester);

/// Repeats the test of `first` with longer faults. Returns nothing if that run could not start, or was
/// interrupted.
std::optional<Confirmation> run_with_longer_fault(const Confirmation& first, Tester& tester);

}  // namespace hearsay::search
