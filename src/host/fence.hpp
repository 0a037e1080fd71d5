#pragma once

// Keeps nodes from changing the user's files. If a change would not land on the node's own disk or in its
// overlay, Hearsay blocks it and ends the run with an error.

#include <cstdint>
#include <filesystem>
#include <string_view>

#include "host/node_directory.hpp"

namespace hearsay::host {

/// What a system call does to a path.
enum class Change : std::uint8_t {
  creates,     ///< Creates the file, and fails if it exists.
  opens,       ///< Writes to the file, and creates it if it is missing.
  writes,      ///< Writes to the file, and fails if it is missing.
  replaces,    ///< Renames another file to this path.
  removes,     ///< Removes the path.
  attributes,  ///< Changes the mode, the owner, the times or the link count.
};

/// Checks a change before the kernel makes it. Returns 0 if the call may proceed, or the errno with which
/// Linux would refuse it. Throws `CannotRun` if it would change a real file. `seen` is the canonical path as
/// the node sees it, and `who` names the node, such as "node 3".
int check_change(const NodeDirectory& directory, const std::filesystem::path& seen, Change change,
                 std::string_view who);

/// Throws `CannotRun`, with suggestions, because a node tried to use a file, a lock or another resource of
/// the real machine. `deed` is the phrase that follows `who` in the message, such as "tried to lock ./data".
[[noreturn]] void refuse_real_resource(std::string_view who, std::string_view deed,
                                       const std::filesystem::path& directory_to_share);

}  // namespace hearsay::host
