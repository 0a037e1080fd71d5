// Lets Docker or Podman build an image.
#pragma once

#include <string>
#include <vector>

#include "scenario/container.hpp"

namespace hearsay::images {

/// Builds the bases of an image, and then the image with all these names, once in a process, and says so on
/// standard error. Throws CannotRun if there is no engine or no Dockerfile, or if the build fails.
void build_image(const std::vector<std::string>& names, const scenario::ImageBuild& build);

/// Whether both give the same image, however they spell their paths.
bool is_same_build(const scenario::ImageBuild& one, const scenario::ImageBuild& other);

}  // namespace hearsay::images
