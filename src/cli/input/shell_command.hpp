#pragma once

// From what users type to name their program, to a command for the shell.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

bool is_file(const std::filesystem::path& path);

/// The command for these words of a command line. A single word may be a whole command, as in
/// `try "python3 node.py"`. Words such as DEBUG=1 before the program set variables.
std::string joined_command(const std::vector<std::string>& words);

/// `command` as it is, or quoted if all of it is the path of a file, such as ./my node.sh. `directory` is
/// where it starts; empty: here.
std::string shell_command(const std::string& command, const std::string& directory = "");

/// The same. Throws InputError if the program is a script that cannot start, such as one with Windows line
/// ends.
std::string checked_command(const std::string& command, const std::string& directory = "");

/// A command, cut at its program.
struct ProgramInCommand {
  std::string before;   ///< variables that it sets
  std::string program;  ///< without its quotes
  std::string after;
};
ProgramInCommand program_in(const std::string& command);

/// The files that `command` names, in its order. `directory` is where it starts.
std::vector<std::filesystem::path> files_in(const std::string& command, const std::string& directory);

/// A likely cause, as "; …", for the end of the error that a command did not start. Empty if there is none.
std::string why_it_may_not_start(const std::string& command);

}  // namespace hearsay::cli
