#pragma once

// Where images come from: a file, Docker, Podman or skopeo. Those tools know the user's credentials and
// mirrors.

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/images/packed.hpp"

namespace hearsay::images {

struct ImageSource {
  std::string stamp = {};  ///< This word changes whenever the image does.

  /// Gets the image, and may use an empty folder for that. It is null if no source has the image.
  std::function<PackedImage(const std::filesystem::path& scratch)> fetch = {};

  std::string why_not = {};
  bool is_file = false;
};

/// Asks the sources in their order. Downloads show their progress on standard error.
ImageSource source_of(const std::string& name);

/// From now on, the only source of these names is the image that the engine has just built. Throws CannotRun
/// if the engine lacks it. No other thread may ask for a source meanwhile.
void note_built(const std::string& engine, const std::vector<std::string>& names);

/// Returns the stamp of a file, or of an image that an engine has. It asks no registry, and may be empty.
std::string local_stamp_of(const std::string& name);

/// Returns nothing if the name is no file.
std::optional<std::filesystem::path> file_named(const std::string& name);

}  // namespace hearsay::images
