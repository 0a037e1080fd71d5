#pragma once

// A node changes no file of the user. Where no layer takes a change, it is not made, and the run ends.

#include <cstdint>
#include <filesystem>
#include <string_view>

#include "host/node_directory.hpp"

namespace hearsay::host {

/// What a call does to a path.
enum class Change : std::uint8_t {
  creates,     ///< fails if the name is taken
  opens,       ///< writes to the file, and makes it if it is missing
  writes,      ///< fails if the file is missing
  replaces,    ///< gives the name to another file
  removes,     ///< takes the name away
  attributes,  ///< changes the mode, the owner, the times or the number of names
};

/// Returns 0 if the kernel may have the call, or the error with which Linux would refuse it. Throws CannotRun
/// if it would change a real file. `seen` is canonical, and `who` is "node 3".
int check_change(const NodeDirectory& directory, const std::filesystem::path& seen, Change change,
                 std::string_view who);

/// Throws CannotRun for a lock or another thing that would be the real machine's, and not the node's own.
/// `deed` follows `who`: "tried to lock ./data".
[[noreturn]] void refuse_real_thing(std::string_view who, std::string_view deed,
                                    const std::filesystem::path& directory_to_share);

}  // namespace hearsay::host
