#pragma once

// Lays the layers of an image over each other in one folder.

#include <filesystem>
#include <string>
#include <vector>

#include "harness/images/blob.hpp"

namespace hearsay::images {

/// Returns the canonical form of a path for a program whose root is this folder. No link leads out of the
/// root. Throws CannotRun if links form a loop.
std::filesystem::path resolved_below(const std::filesystem::path& root, const std::filesystem::path& path);

/// `digests` are those of the layers without their compression. All files belong to this user, who can read
/// and remove them. Devices and the bits that change a user are left out. Throws CannotRun.
void unpack(const std::vector<Blob>& layers, const std::vector<std::string>& digests,
            const std::filesystem::path& root);

}  // namespace hearsay::images
