#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace hearsay::cli {

/// Sets the format of the help of `app` and its commands: first examples of whole commands, then options.
void shape_help(CLI::App& app);

/// Puts the commands that have no heading yet under this one.
void group_commands(CLI::App& app, const std::string& heading);

/// An overview of Hearsay: for each command, a question and an example that answers it.
std::string overview();

/// What to tell the user of a command that lacks arguments. `app` must have parsed the command line.
std::string too_short(const CLI::App& app);

/// Wraps the text to lines of at most 80 characters.
std::string fitted(const std::string& help);

}  // namespace hearsay::cli
