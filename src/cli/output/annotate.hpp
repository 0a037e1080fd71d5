#pragma once

// Annotations for GitHub Actions. All are empty unless the variable GITHUB_ACTIONS says that Hearsay is
// running there.

#include "base/secret_mask.hpp"
#include "cli/print.hpp"
#include "report/test_suite.hpp"

namespace hearsay::cli {

bool in_github_actions();

/// Returns the annotations for a command's result, as complete lines. Print them to the same stream as the
/// human-readable text.
template <typename Subject>
VerbatimText annotations_of(const Subject& program, const report::Conclusion& conclusion) {
  return {in_github_actions() ? masked_report(report::kAnnotations<Subject>.write(program, {conclusion}))
                              : ""};
}

/// Returns the annotations for the exception that is being handled.
VerbatimText annotations_of_failure();

}  // namespace hearsay::cli
