#pragma once

// Resolves the names of known servers, such as `serf`, to the descriptions that ship with Hearsay.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/reader.hpp"

namespace hearsay::cli {

/// Returns the program names of all known servers.
std::vector<std::string_view> known_servers();

/// Whether `word` names an installed program whose name is also the short name of a known server, such as
/// "redis".
bool has_common_name(const std::string& word);

/// If a shell command starts a known server, returns that server's description as TOML, with the command's
/// program path and extra arguments substituted. Otherwise returns nothing. With `needs_program`, throws
/// `CannotRun` if the server is not installed.
std::optional<std::string> known_description(const std::string& command, bool needs_program = true);

/// Whether the nodes run a known server, or the description's `write` and `read` match those of a known
/// server.
bool is_known_server(const scenario::ProgramConfig& programs);

/// Returns the scenario reader's registry, `runner::known`, with two additions: `extends` can name a known
/// server, and a description with container images gets its missing keys from `complete_images` (images.hpp)
/// while it is loaded.
const scenario::Registry& known_with_servers();

/// Returns the shipped description of a plain HTTP node (http.toml), with `command` as its command.
std::string plain_description(const std::string& command);

}  // namespace hearsay::cli
