#pragma once

// A program may need more than two nodes. So a test on two nodes counts only if they pass without faults.

#include <optional>
#include <string>

#include "search/tester.hpp"

namespace hearsay::search {

/// Runs this test on two nodes, without its faults. Returns why they do not pass, or nothing if they do.
std::optional<std::string> why_no_pair(Test test, const Tester& tester);

/// The same for a run that has failed. The run without faults lasts until that failure.
std::optional<std::string> why_no_pair(const Confirmation& failed, const Tester& tester);

}  // namespace hearsay::search
