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
};

/// Returns the scenario for the older build in `directory`. It keeps the faults and checks of `newer`, but
/// takes the keys that describe the program from the corresponding files in `directory`. `settings` apply to
/// both builds. Throws `InputError`.
OlderScenario in_older_checkout(const scenario::Scenario& newer, const std::string& directory,
                                const std::vector<std::string>& settings);

/// Throws `CannotRun` if `found`, the files that the older build's nodes used, shows that they ran code from
/// outside `checkout`. Both sides of the comparison would then be the same build.
void check_uses_own_build(const std::string& checkout, const BuildFiles& found);

}  // namespace hearsay::cli
