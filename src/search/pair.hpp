#pragma once

// Checks that a program works with only two nodes. It may need more by design, so a two-node test counts only
// if two nodes pass without faults.

#include <optional>
#include <string>

#include "search/tester.hpp"

namespace hearsay::search {

/// Runs this test on two nodes, without its faults. Returns why that does not pass, or nothing if it does.
std::optional<std::string> why_no_pair(Test test, const Tester& tester);

/// Like the function above, but called after a two-node test has failed. The fault-free run lasts until the
/// time of that failure.
std::optional<std::string> why_no_pair(const Confirmation& failed, const Tester& tester);

}  // namespace hearsay::search
