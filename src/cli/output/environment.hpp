#pragma once

// Nodes inherit a few variables of Hearsay, and another PATH may start another program.

#include <filesystem>
#include <string>

namespace hearsay::cli {

inline constexpr const char* kEnvironmentFile = "environment.digest";

/// The text of that file. It shows no name and no value.
std::string digest_of_environment();

/// Says so if the scenario lies in a folder that was kept under other variables.
void warn_of_other_environment(const std::filesystem::path& scenario);

}  // namespace hearsay::cli
