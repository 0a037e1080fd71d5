#pragma once

#include <CLI/CLI.hpp>

#include <optional>
#include <string>

namespace hearsay::cli {

/// Returns an error message for the first word that is neither a command nor an option, with a guess at what
/// the user meant. Returns nothing if there is no such word. Call this after `app` has rejected the command
/// line, or if the subcommand accepts arbitrary words.
std::optional<std::string> unknown_word(const CLI::App& app);

}  // namespace hearsay::cli
