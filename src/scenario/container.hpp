#pragma once

// The settings of a node that runs in a container image, from [nodes.container].

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::scenario {

/// The default `command` of a node with an image. It expands to the container's arguments.
inline constexpr std::string_view kOwnArguments = R"("$@")";

/// The name under which a container's healthcheck is stored in [nodes.invariants]. Unlike other invariants,
/// it also determines when the container first becomes ready.
inline constexpr std::string_view kHealthcheck = "healthcheck";

/// A volume or file that is mounted into a container. Without `from` or `text`, it starts with the files that
/// the image has at `path`.
struct Mount {
  std::string path = {};
  std::string from = {};                 ///< A host file or directory that is copied into the mount.
  std::optional<std::string> text = {};  ///< The contents, if the mount is a single file.
  std::string shared = {};               ///< If not empty, all mounts with this name share one directory.
  bool is_empty = false;                 ///< Whether the mount starts without the image's files.
  bool is_temporary = false;             ///< Whether the mount is emptied at each start, like a tmpfs.
  bool is_read_only = false;
  bool is_secret = false;  ///< Whether the contents are masked in reports.
};

/// The state that the containers of another [[nodes.group]] must reach before this container first starts, as
/// in Compose's `depends_on`.
enum class Dependency : std::uint8_t { started, healthy, completed };

/// How Docker or Podman builds an image.
struct ImageBuild {
  std::string context = {};
  std::string dockerfile = {};           ///< A path relative to `context`. Empty for the engine's default.
  std::optional<std::string> text = {};  ///< The contents of an inline Dockerfile.
  std::vector<std::string> options = {};

  /// The images to build before this one, in order. Each has its `name` set.
  std::vector<ImageBuild> bases = {};
  std::string name = {};

  static bool is_remote(std::string_view context) {
    return context.contains("://") || context.starts_with("git@");
  }
  friend bool operator==(const ImageBuild&, const ImageBuild&) = default;
};

/// The settings of a container. A field that is not set takes its value from the image.
struct Container {
  std::string image = {};
  std::optional<std::vector<std::string>> entrypoint = {};
  std::optional<std::vector<std::string>> arguments = {};
  std::vector<std::string> environment = {};  ///< NAME=value entries, without placeholders.
  std::vector<std::string> unset = {};        ///< The variables of the image to remove.
  std::string user = {};
  std::string directory = {};
  std::string stop_signal = {};
  Duration stop_grace = 10 * kSecond;
  bool has_init = false;
  bool is_read_only = false;  ///< Whether the container can write only to its volumes.
  /// Whether Hearsay must still run the container once without faults, to discover its ports and its program.
  bool needs_first_run = true;
  /// Whether the container is a job, which does its work once and exits with 0. If this is unknown, the
  /// container may exit with 0, but Hearsay does not wait for that.
  std::optional<bool> is_job = {};
  std::optional<std::uint32_t> address = {};
  std::vector<Mount> mounts = {};
  std::map<std::string, Dependency> dependencies = {};  ///< What to wait for, by group name.
  std::optional<ImageBuild> build = {};
  /// The name of the known server that the discovery run (see `needs_first_run`) found in the container.
  /// Empty if none.
  std::string recognized = {};
  /// If the container is not a member of the main cluster, the name of the secondary cluster that it forms
  /// with other containers. Empty if none.
  std::string cluster = {};
};

/// Returns the number of a signal such as "SIGTERM", "term", "RTMIN+3" or "15". Returns 0 for any other text.
int signal_named(std::string_view name);

}  // namespace hearsay::scenario
