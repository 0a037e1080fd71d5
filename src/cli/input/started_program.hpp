#pragma once

// Finds the program that a command starts, behind the shell and other wrappers.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

/// Returns the executable that the shell would find for `program`, or an empty path if there is none.
std::filesystem::path installed_file(const std::string& program);

/// Whether a program runs scripts or archives, as python3 or java does. Only its name is considered.
bool is_interpreter(const std::filesystem::path& program);

struct NamedFile {
  std::string name = {};            ///< The name as written in the command.
  std::filesystem::path path = {};  ///< The resolved file; empty if it does not exist.

  friend bool operator==(const NamedFile&, const NamedFile&) = default;
};

struct StartedProgram {
  NamedFile program = {};
  NamedFile script = {};  ///< The script, if `program` is an interpreter. Otherwise empty.

  friend bool operator==(const StartedProgram&, const StartedProgram&) = default;
};

/// Returns the program and the script that `command` starts. The command must have no placeholders.
/// `directory` is its working directory, and `variables` have the form NAME=value. If the command runs
/// several programs, the one after `exec` counts, or else the last one that is not a common shell utility.
/// The contents of a start script are not examined.
StartedProgram program_started_by(const std::string& command, const std::string& directory,
                                  const std::vector<std::string>& variables);

/// Returns `command` with `other` in place of the program or script `own`. Returns an empty string if the
/// command does not name that file. If `own` is a script, and `other` is an executable that is not in the
/// script's language, `other` replaces the interpreter too: "python3 node.py" becomes just `other`.
std::string with_other_program(std::string command, const StartedProgram& own, const std::string& other,
                               const std::string& directory);

}  // namespace hearsay::cli
