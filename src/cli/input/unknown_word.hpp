#pragma once

#include <CLI/CLI.hpp>

#include <optional>
#include <string>

namespace hearsay::cli {

/// Call this for a command line that `app` refused, or whose command takes any words. Finds the first word
/// that is not a command or an option, and says which one the user may have meant. Nothing if there is no
/// such word.
std::optional<std::string> unknown_word(const CLI::App& app);

}  // namespace hearsay::cli
