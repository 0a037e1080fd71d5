#pragma once

// Container images, unpacked in the user's cache.

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::images {

struct Image {
  std::string name;  ///< The user calls it so.
  std::string id;    ///< It is "sha256:" and the digest of its configuration, which covers all layers.
  std::filesystem::path root;

  // These come from its configuration.
  std::vector<std::string> entrypoint = {};
  std::vector<std::string> command = {};
  std::vector<std::string> environment = {};
  std::vector<std::string> volumes = {};
  std::vector<std::string> healthcheck = {};
  std::vector<std::string> shell = {};
  std::string user = {};
  std::string directory = {};
  std::string stop_signal = {};

  std::string why_cached = {};  ///< No source had the image for this reason, so the cached copy may be old.

  /// This name always gives this very image.
  std::string pinned() const { return name + '#' + id; }

  /// Returns the canonical form of a path in the image. Its end may be missing.
  std::filesystem::path resolved(const std::filesystem::path& path) const;

  /// Returns where Hearsay finds that path.
  std::filesystem::path place_of(const std::filesystem::path& path) const {
    return root / resolved(path).relative_path();
  }
};

/// Returns the image with this name, and unpacks it unless the cache has it. The name is a file, or that of
/// an image in an engine or a registry. "#sha256:…" after it demands this id. Threads may call this at once.
/// Throws CannotRun.
const Image& image_named(const std::string& name);

inline bool has_pin(const std::string& name) { return name.contains("#sha256:"); }

/// The next call of `image_named` asks the sources again. Nothing may still use the result of the last call.
void forget_image(const std::string& name);

/// Whether its name now gives another image, as far as this machine knows.
bool is_replaced(const Image& image);

/// A saved failure needs its images, so the cache keeps all that this process has used by a pinned
/// name.
void pin_used_images();

}  // namespace hearsay::images
