#include "cli/output/annotate.hpp"

#include <cstdlib>
#include <string_view>

#include "base/errors.hpp"
#include "cli/exit_code.hpp"

namespace hearsay::cli {

bool in_github_actions() {
  const char* github_actions = std::getenv("GITHUB_ACTIONS");
  return github_actions != nullptr && *github_actions != '\0' && std::string_view(github_actions) != "false";
}

VerbatimText annotations_of_failure() {
  if (!in_github_actions()) return {};
  try {
    throw;
  } catch (const InputError& error) {
    return {masked_report(report::annotations(error))};
  } catch (...) {
    return {report::annotation(masked_report(failure().why))};
  }
}

}  // namespace hearsay::cli
