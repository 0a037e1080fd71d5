#pragma once

// Unpacks the layers of an image on top of each other, into one directory.

#include <filesystem>
#include <string>
#include <vector>

#include "harness/images/blob.hpp"

namespace hearsay::images {

/// Returns the canonical form of `path` as a program chrooted to `root` would see it. Symbolic links cannot
/// escape from `root`. Throws `CannotRun` if they form a loop.
std::filesystem::path resolved_below(const std::filesystem::path& root, const std::filesystem::path& path);

/// Unpacks `layers` into `root`, in order, and verifies each against its entry in `digests`, which is the
/// digest of the uncompressed layer. All files belong to the current user, who can read and remove them.
/// Device files and the setuid and setgid bits are dropped. Throws `CannotRun` on failure.
void unpack(const std::vector<Blob>& layers, const std::vector<std::string>& digests,
            const std::filesystem::path& root);

}  // namespace hearsay::images
