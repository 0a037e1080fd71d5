// Lets Docker or Podman build an image.
#pragma once

#include <string>

#include "scenario/container.hpp"

namespace hearsay::images {

/// Builds the image with this name, once in a process, and says so on standard error. If there is no engine
/// or no context, it returns that reason. Throws CannotRun if the build fails.
std::string build_image(const std::string& name, const scenario::ImageBuild& build);

}  // namespace hearsay::images
