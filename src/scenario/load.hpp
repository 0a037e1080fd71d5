#pragma once

// Loads a file, and all files that it extends, as one tree.

#include <filesystem>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The place of a key from a shipped description has this, and the name of the server, as its file.
inline constexpr const char* kFileOfKnownServer = "the known server ";

struct LoadedFiles {
  Table tree;
  std::vector<std::filesystem::path> files;  ///< all that were read, by their canonical paths
};

/// The tree of the file at `path`, merged over that of the file that it extends, and so on. The `name` of an
/// extended file is ignored, as are its parameters of another protocol. Throws InputError for a file that
/// cannot be read, is not a regular file, is larger than 256 MiB or is not TOML. Also throws for a chain of
/// more than 8 files, or a circle of them.
LoadedFiles load(const std::filesystem::path& path, const Registry& known = {});

/// Whether the file could be a scenario or a part of one: it is TOML of at most 1 MiB, and has a key.
bool is_scenario(const std::filesystem::path& path);

/// Whether the file can be executed, and is no scenario.
bool is_program(const std::filesystem::path& path);

/// Whether the file has the name of one in YAML, and is no TOML. It is then read as a compose file.
bool is_yaml(const std::filesystem::path& path);

}  // namespace hearsay::scenario
