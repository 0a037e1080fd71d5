#pragma once

// Annotations for GitHub Actions. All are empty unless GITHUB_ACTIONS says that this program runs there.

#include "base/secret_mask.hpp"
#include "cli/print.hpp"
#include "report/test_suite.hpp"

namespace hearsay::cli {

bool in_github_actions();

/// Whole lines. Print them together with the text for people.
template <typename Subject>
VerbatimText annotations_of(const Subject& program, const report::Conclusion& conclusion) {
  return {in_github_actions() ? masked_report(report::kAnnotations<Subject>.write(program, {conclusion}))
                              : ""};
}

/// The same for the exception that is being handled.
VerbatimText annotations_of_failure();

}  // namespace hearsay::cli
