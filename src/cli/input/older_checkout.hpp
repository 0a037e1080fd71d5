#pragma once

// `check --against FOLDER`: the older build is another checkout of the project.

#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

struct OlderScenario {
  scenario::Scenario scenario;
  bool has_description;  ///< Otherwise the checkout has none of its files, and the program is described as
                         ///< today.
};

/// Returns the scenario that runs in `directory`. It has the conditions of `newer`, and the keys of the
/// program from the same files in that folder. `settings` apply to both. Throws InputError.
OlderScenario in_older_checkout(const scenario::Scenario& newer, const std::string& directory,
                                const std::vector<std::string>& settings);

/// Throws CannotRun if the files that nodes have `found` show that they did not run the build in `checkout`.
void need_own_build(const std::string& checkout, const BuildFiles& found);

}  // namespace hearsay::cli
