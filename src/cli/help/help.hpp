#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace hearsay::cli {

/// Sets the help formatter of `app` and its subcommands. The help shows example commands first, then the
/// options.
void shape_help(CLI::App& app);

/// Lists all subcommands that have no heading yet under `heading` in the help.
void group_commands(CLI::App& app, const std::string& heading);

/// Returns the text that `hearsay` prints without arguments: for each command, a question and an example that
/// answers it.
std::string overview();

/// Returns the error message for a command with missing arguments. `app` must have parsed the command line.
std::string missing_arguments_error(const CLI::App& app);

/// Wraps a help text to lines of at most 80 characters.
std::string wrapped_help(const std::string& help);

}  // namespace hearsay::cli
