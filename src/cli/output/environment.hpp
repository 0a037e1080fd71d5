#pragma once

// Records the environment variables of a saved run, and warns if they differ when it is replayed. Nodes
// inherit a few of Hearsay's variables, and a different PATH may start a different program.

#include <filesystem>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

inline constexpr const char* kEnvironmentFile = "environment.digest";

/// Returns the content of `kEnvironmentFile` for the scenario text `toml`. It starts with one hash of the
/// variables that nodes always inherit. Then it lists each further variable that this scenario passes on,
/// with a hash of its value unless that looks like a secret.
std::string digest_of_environment(const std::string& toml);

/// Records the environment variables that the scenario passes to its nodes (`nodes.pass_env`) as part of the
/// user's build (host/used_files.hpp), so that a changed value counts as a changed build. Secrets, and
/// variables that nodes always inherit, are skipped.
void add_variables_to_build(const scenario::Scenario& scenario);

/// Prints a warning if `file` is a saved run whose environment differed from the current one, or if a
/// variable in `pass_env` of a regression test is not set.
void warn_of_other_environment(const std::filesystem::path& file, const scenario::Scenario& scenario);

}  // namespace hearsay::cli
