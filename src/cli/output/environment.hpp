#pragma once

// Nodes inherit a few variables of Hearsay, and another PATH may start another program.

#include <filesystem>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

inline constexpr const char* kEnvironmentFile = "environment.digest";

/// The text of that file for a scenario: one hash of the variables that all nodes get, and then the name of
/// each further one that these nodes get, with a hash of its value unless that looks like a secret.
std::string digest_of_environment(const std::string& toml);

/// Makes the variables of `pass_env` a part of the build, except for secrets and those that all nodes get.
void add_variables_to_build(const scenario::Scenario& scenario);

/// Says so if the scenario lies in a folder that was kept under other variables, or if a regression test
/// lacks one of its `pass_env`.
void warn_of_other_environment(const std::filesystem::path& file, const scenario::Scenario& scenario);

}  // namespace hearsay::cli
