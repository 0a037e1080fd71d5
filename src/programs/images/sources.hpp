#pragma once

// Where images come from: a file, Docker, Podman or skopeo. Those tools know the user's credentials and
// mirrors.

#include <filesystem>
#include <functional>
#include <string>

#include "programs/images/packed.hpp"

namespace hearsay::images {

struct Source {
  std::string stamp = {};  ///< This word changes whenever the image does.

  /// Gets the image, and may use an empty folder for that. It is null if no source has the image.
  std::function<Packed(const std::filesystem::path& scratch)> fetch = {};

  std::string why_not = {};
  bool is_file = false;
};

/// Asks the sources in their order. Downloads show their progress on standard error.
Source source_of(const std::string& name);

}  // namespace hearsay::images
