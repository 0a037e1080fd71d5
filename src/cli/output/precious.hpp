#pragma once

// Files that no output may replace. A slip such as `run --json *.toml` names one of them as the output.

#include <string>
#include <string_view>

namespace hearsay::cli {

inline constexpr std::string_view kFileOfNights = "a file of nights";

/// What the file is, by its name or its content: "a scenario", "a baseline", "a store" or "a file of nights".
/// Empty if it is anything else, is empty, or does not exist.
std::string_view precious(const std::string& path);

}  // namespace hearsay::cli
