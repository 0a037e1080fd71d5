// Builds container images with Docker or Podman.
#pragma once

#include <string>
#include <vector>

#include "scenario/container.hpp"

namespace hearsay::images {

/// Builds the base images of `build`, then the image itself, tagged with all of `names`. Each image is built
/// only once per process, with a notice on standard error. Throws `CannotRun` if no engine is available, the
/// Dockerfile is missing, or the build fails.
void build_image(const std::vector<std::string>& names, const scenario::ImageBuild& build);

/// Whether two builds have the same inputs, after their paths are normalized.
bool is_same_build(const scenario::ImageBuild& one, const scenario::ImageBuild& other);

}  // namespace hearsay::images
