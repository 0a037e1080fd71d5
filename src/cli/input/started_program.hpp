#pragma once

// Finds the program that a command starts, behind the shell and other wrappers.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

/// The file of a program, as the shell finds it. Empty if there is none.
std::filesystem::path installed_file(const std::string& program);

/// Whether a program runs scripts or archives, such as python3 or java. It goes only by the name.
bool is_interpreter(const std::filesystem::path& program);

struct NamedFile {
  std::string name = {};            ///< The command calls it so.
  std::filesystem::path path = {};  ///< This is empty if there is no such file.

  friend bool operator==(const NamedFile&, const NamedFile&) = default;
};

struct StartedProgram {
  NamedFile program = {};
  NamedFile script = {};  ///< Only an interpreter has one.

  friend bool operator==(const StartedProgram&, const StartedProgram&) = default;
};

/// Returns what a command without placeholders starts. It begins in `directory`, and `variables` have the
/// form NAME=value. Of several programs in one command, the one after `exec` counts, or else the last that is
/// no common tool. It does not look into a start script.
StartedProgram program_started_by(const std::string& command, const std::string& directory,
                                  const std::vector<std::string>& variables);

/// Returns a command that starts `other` wherever `command` starts the program `own`, or its script. It is
/// empty if the command nowhere names that file. An executable in another language also replaces the
/// interpreter.
std::string with_other_program(std::string command, const StartedProgram& own, const std::string& other,
                               const std::string& directory);

}  // namespace hearsay::cli
