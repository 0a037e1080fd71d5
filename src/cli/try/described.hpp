#pragma once

// Programs that a file describes: one of the user, or one that comes with Hearsay.

#include <optional>
#include <string>
#include <vector>

#include "discovery/drafting/initial_probe.hpp"
#include "search/suite/program_under_test.hpp"

namespace hearsay::cli {

/// The subject that a command for the shell stands for, if its program is a scenario file or a known server.
/// Its further words go to the end of the described command. A command with {port} and {peer} is a plain HTTP
/// node. A program that is really called "redis" is no known server. Throws InputError for a bad file, and
/// CannotRun if a known server is not installed.
std::optional<search::ProgramUnderTest> described_program(const std::string& command,
                                                          const std::vector<std::string>& settings);

/// Returns the file or the known server that a command begins with. It is empty for any other command.
std::string description_named_by(const std::string& command);

/// Whether a command begins with a program that exists, or with the name of a scenario file.
bool names_a_program(const std::string& command);

/// Whether the command has placeholders, and so is a plain HTTP node for `described_program`.
bool is_plain_node(const std::string& command);

/// The error for a server that nobody has described.
std::string why_undescribed(const std::string& command, const drafting::InitialProbe& seen);

}  // namespace hearsay::cli
