#pragma once

// The sources of images: an archive file, Docker, Podman or skopeo. Hearsay leaves registry access to those
// tools, since they know the user's credentials and mirrors.

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/images/packed.hpp"

namespace hearsay::images {

struct ImageSource {
  std::string stamp = {};  ///< A token without spaces that changes whenever the image does.

  /// Fetches the image, and may use the empty directory `scratch` for that. Null if no source has the image;
  /// `why_not` then gives the reason.
  std::function<PackedImage(const std::filesystem::path& scratch)> fetch = {};

  std::string why_not = {};
  bool is_file = false;
};

/// Returns the first source that has the image: a build of this process, a file, Docker, Podman or skopeo.
/// Downloads show their progress on standard error.
ImageSource source_of(const std::string& name);

/// Makes the image that `engine` has just built the only source for `names`. Throws `CannotRun` if the engine
/// does not have it. Must not run concurrently with `source_of`.
void note_built(const std::string& engine, const std::vector<std::string>& names);

/// Returns the stamp of an archive file, or of an image that a local engine has; otherwise an empty string.
/// It never contacts a registry.
std::string local_stamp_of(const std::string& name);

/// Returns the path if the image name denotes an archive file, and otherwise nothing.
std::optional<std::filesystem::path> file_named(const std::string& name);

}  // namespace hearsay::images
