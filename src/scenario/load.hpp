#pragma once

// Loads a file, and all files that it extends, as one tree.

#include <filesystem>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// For a key from the built-in description of a known server, `Location::file` is this prefix followed by the
/// server's name.
inline constexpr const char* kFileOfKnownServer = "the known server ";

struct LoadedFiles {
  Table tree;
  std::vector<std::filesystem::path> files;  ///< The canonical paths of all files that were read.
};

/// Parses the file at `path`, and merges it over the chain of files that it extends. An extended file's
/// `name` is ignored, and so are its [gossip] parameters if they do not apply to the protocol that the
/// extending file selects.
///
/// Throws `InputError` if a file is unreadable, not a regular file, larger than 256 MiB or not TOML, and if
/// the chain has a cycle or more than 8 files.
LoadedFiles load(const std::filesystem::path& path, const Registry& known = {});

/// Whether the file could be a scenario or a part of one: it is TOML of at most 1 MiB with at least one key.
bool is_scenario(const std::filesystem::path& path);

/// Whether the file is executable and not a scenario.
bool is_program(const std::filesystem::path& path);

/// Whether the file is read as a Compose file: its name ends in .yml or .yaml, and it is not TOML.
bool is_yaml(const std::filesystem::path& path);

}  // namespace hearsay::scenario
