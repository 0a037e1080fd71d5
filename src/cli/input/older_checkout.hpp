#pragma once

// Supports `check --against DIR`, where the older build is another checkout of the user's project.

#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

struct OlderScenario {
  scenario::Scenario scenario;
  /// Whether the checkout has one of the scenario's files. If not, the older program runs with the newer
  /// description.
  bool has_description;
  /// Why the checkout's description does not fit the scenario, which is then the newer one. Empty if it fits.
  std::string why_unfit = {};
};

/// Returns the scenario for the older build in `directory`. It keeps the faults and checks of `newer`, but
/// takes the keys that describe the program from the corresponding files in `directory`. `settings` apply to
/// both builds. Throws `InputError`.
OlderScenario in_older_checkout(const scenario::Scenario& newer, const std::string& directory,
                                const std::vector<std::string>& settings);

/// Throws `CannotRun` if `found`, the files that the older build's nodes used, shows that they ran code from
/// outside `checkout`. Both sides of the comparison would then be the same build.
void check_uses_own_build(const std::string& checkout, const BuildFiles& found);

/// Whether nodes in `checkout` have looked for a file that only the newer checkout has, as if the older one
/// was not built.
bool is_missing_build(const std::string& checkout, const BuildFiles& found);

/// Returns the keys in which `newer` differs from the same scenario in `directory`, except those that
/// describe the program. Both builds run with their newer values.
std::vector<std::string> changed_test_keys(const scenario::Scenario& newer, const std::string& directory);

/// Returns the scenario files in the directories among `paths` that only the checkout in `directory` has.
std::vector<std::string> deleted_scenarios(const std::vector<std::string>& paths, bool is_recursive,
                                           const std::string& directory);

struct BaseCommit {
  std::string hash;          ///< Empty if the checkout has no Git repository of its own.
  std::string subdirectory;  ///< The path of the checkout's directory within its repository, or "".
};

BaseCommit commit_of(const std::string& directory);

}  // namespace hearsay::cli
