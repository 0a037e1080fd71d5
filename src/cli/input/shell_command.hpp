#pragma once

// Converts what users type to name their program into a shell command, and diagnoses scripts that cannot
// start.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

bool is_file(const std::filesystem::path& path);

/// Joins command-line words into a shell command, with quoting. A single word is taken as a complete command,
/// as in `try "python3 node.py"`. Words such as DEBUG=1 before the program stay variable assignments.
std::string joined_command(const std::vector<std::string>& words);

/// Returns `command`, quoted if all of it is the path of a file, such as ./my node.sh. Paths of Hearsay's
/// installed examples are resolved. `directory` is the command's working directory; empty means the current
/// one.
std::string shell_command(const std::string& command, const std::string& directory = "");

/// Like `shell_command`, but throws `InputError` if the program is a script that cannot start, such as one
/// with Windows line endings.
std::string checked_command(const std::string& command, const std::string& directory = "");

/// A shell command, split into its program and the text before and after it.
struct ProgramInCommand {
  std::string before;   ///< The variable assignments before the program.
  std::string program;  ///< The program, without quotes.
  std::string after;
};
ProgramInCommand program_in(const std::string& command);

/// Returns the existing files that `command` names, in order. `directory` is the command's working directory.
std::vector<std::filesystem::path> files_in(const std::string& command, const std::string& directory);

/// Returns a likely reason why `command` did not start, as "; …" for appending to an error message. Empty if
/// none is known.
std::string why_it_may_not_start(const std::string& command);

}  // namespace hearsay::cli
