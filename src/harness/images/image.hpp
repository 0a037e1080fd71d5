#pragma once

// Container images, unpacked in the user's cache.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::images {

struct Image {
  std::string name;  ///< The name as the user wrote it, without a "#sha256:…" suffix.
  std::string id;    ///< "sha256:" and the digest of the image's configuration, which covers all layers.
  std::filesystem::path root;

  // Fields from the image's configuration.
  std::vector<std::string> entrypoint = {};
  std::vector<std::string> command = {};
  std::vector<std::string> environment = {};
  std::vector<std::string> volumes = {};
  std::vector<std::string> healthcheck = {};
  std::vector<std::string> shell = {};
  std::string user = {};
  std::string directory = {};
  std::string stop_signal = {};

  /// If no source could supply the image, the reason. The cached copy is then used, and may be out of date.
  std::string why_cached = {};

  /// Returns the name with "#" and the id appended. Such a pinned name always resolves to exactly this image.
  std::string pinned() const { return name + '#' + id; }

  /// Returns the canonical form of a path inside the image. The last components need not exist.
  std::filesystem::path resolved(const std::filesystem::path& path) const;

  /// Returns where a path inside the image is on the real machine, in the cache.
  std::filesystem::path place_of(const std::filesystem::path& path) const {
    return root / resolved(path).relative_path();
  }
};

/// Returns the image called `name`, and unpacks it unless it is cached. `name` is an archive file, or an
/// image in an engine or a registry. A suffix "#sha256:…" pins the id. Thread-safe. Throws `CannotRun` if the
/// image cannot be used.
const Image& image_named(const std::string& name);

inline bool has_pin(const std::string& name) { return name.contains("#sha256:"); }

/// Makes the next `image_named(name)` query the sources again. This invalidates the reference that earlier
/// calls returned.
void forget_image(const std::string& name);

/// Whether the image's name now resolves to a different image. Only local sources and the cache are
/// consulted.
bool is_replaced(const Image& image);

/// Protects from cache eviction every image that this process has used through a pinned name (see
/// `Image::pinned`), since a saved failure needs its images for a replay.
void pin_used_images();

}  // namespace hearsay::images
