#pragma once

// Annotations for GitHub Actions. All are empty unless GITHUB_ACTIONS says that this program runs there.

#include <vector>

#include "cli/print.hpp"
#include "results/report/test_suite.hpp"

namespace hearsay::cli {

/// Whole lines. Print them together with the text for people.
Verbatim annotations_of(const std::vector<report::TestSuite>& suites);

/// The same for the exception that is being handled.
Verbatim annotations_of_failure();

}  // namespace hearsay::cli
