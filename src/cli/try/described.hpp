#pragma once

// Finds the description of the program that `try` or `init` was given: a file of the user, or one that ships
// with Hearsay.

#include <optional>
#include <string>
#include <vector>

#include "discovery/drafting/initial_probe.hpp"
#include "search/suite/program_under_test.hpp"

namespace hearsay::cli {

/// Returns the program under test if the shell command starts with a description file or a known server. The
/// command's further words are appended to the described command. A command with {port} and {peer} gets the
/// description of a plain HTTP node. Returns nothing for any other command.
///
/// An installed program with a name such as "redis" is not taken for the known server if its command has
/// placeholders for addresses. Throws `InputError` for an invalid file, and `CannotRun` if a known server is
/// not installed.
std::optional<search::ProgramUnderTest> described_program(const std::string& command,
                                                          const std::vector<std::string>& settings);

/// Returns the description file or the known server that a command starts with, or an empty string if it is
/// neither.
std::string description_named_by(const std::string& command);

/// Whether a command starts with an existing program, or with the name of a description file.
bool names_a_program(const std::string& command);

/// Whether the command has the placeholders {port} and {peer}, so that `described_program` treats it as a
/// plain HTTP node.
bool is_plain_node(const std::string& command);

/// Returns the error message for a server that has no description.
std::string why_undescribed(const std::string& command, const drafting::InitialProbe& seen);

}  // namespace hearsay::cli
