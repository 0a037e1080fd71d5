#pragma once

// The servers whose descriptions come with Hearsay.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/reader.hpp"

namespace hearsay::cli {

/// The names of their programs.
std::vector<std::string_view> known_servers();

/// Whether a word names an installed program that has the common name of a known server, such as "redis".
bool has_common_name(const std::string& word);

/// The description of the known server that a command for the shell names, as TOML. It has the command's path
/// of the program, and its further words. Nothing if the command names none. With `needs_program`, throws
/// CannotRun if the server is not installed.
std::optional<std::string> known_description(const std::string& command, bool needs_program = true);

/// Whether the nodes run a known server, or clients write and read as those of a known server do.
bool is_known_server(const scenario::ProgramConfig& programs);

/// All that a scenario file may name. Its `extends` may name a known server.
const scenario::Registry& known_with_servers();

/// The description of a plain HTTP node with this command.
std::string plain_description(const std::string& command);

}  // namespace hearsay::cli
