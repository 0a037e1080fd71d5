#pragma once

// Locates the configuration and the layers of an image in an archive or a directory.

#include <filesystem>
#include <string>
#include <vector>

#include "harness/images/blob.hpp"

namespace hearsay::images {

struct PackedImage {
  std::string config;
  std::vector<Blob> layers;
};

/// Returns this machine's architecture as images name it, such as "amd64".
std::string own_architecture();

/// Reads a file from `docker save`, or an OCI archive. A compressed file is first decompressed into the
/// directory `scratch`. Throws `CannotRun`, or an exception of the JSON library.
PackedImage packed_in_archive(const std::filesystem::path& file, const std::filesystem::path& scratch);

/// Reads a directory that skopeo has written for a "dir:" destination.
PackedImage packed_in_directory(const std::filesystem::path& directory);

}  // namespace hearsay::images
