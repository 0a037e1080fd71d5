#include "cli/output/annotate.hpp"

#include <cstdlib>
#include <string_view>

#include "base/errors.hpp"
#include "cli/exit_code.hpp"
#include "cli/output/secrets.hpp"
#include "results/report/masking.hpp"

namespace hearsay::cli {
namespace {

bool in_github_actions() {
  const char* told = std::getenv("GITHUB_ACTIONS");
  return told != nullptr && *told != '\0' && std::string_view(told) != "false";
}

}  // namespace

Verbatim annotations_of(const std::vector<report::TestSuite>& suites) {
  return {in_github_actions() ? report::masked(report::annotations(suites), noted_secrets()) : ""};
}

Verbatim annotations_of_failure() {
  if (!in_github_actions()) return {};
  try {
    throw;
  } catch (const InputError& error) {
    return {report::annotations(error)};
  } catch (...) {
    return {report::annotation(report::masked(failure().why, noted_secrets()))};
  }
}

}  // namespace hearsay::cli
