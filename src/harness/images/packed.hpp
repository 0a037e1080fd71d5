#pragma once

// Finds the configuration and the layers of an image among the files in which it is packed.

#include <filesystem>
#include <string>
#include <vector>

#include "harness/images/blob.hpp"

namespace hearsay::images {

struct PackedImage {
  std::string config;
  std::vector<Blob> layers;
};

/// Returns the name that images have for this processor, such as "amd64".
std::string own_architecture();

/// Reads a file from `docker save`, or an OCI archive. A compressed one is first unpacked into `scratch`.
/// Throws CannotRun, or an exception of the JSON library.
PackedImage packed_in_archive(const std::filesystem::path& file, const std::filesystem::path& scratch);

/// Reads the folder that skopeo writes for "dir:".
PackedImage packed_in_directory(const std::filesystem::path& directory);

}  // namespace hearsay::images
