#pragma once

// How a node runs in a container image.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::scenario {

/// A node with an image has this command unless the description gives another one. It stands for the
/// arguments of the container.
inline constexpr std::string_view kOwnArguments = R"("$@")";

/// The invariant of this name also tells when a container is first ready.
inline constexpr std::string_view kHealthcheck = "healthcheck";

/// A volume. Unless it has `from` or `text`, it begins with the files that the image has there.
struct Mount {
  std::string path = {};
  std::string from = {};                 ///< It begins as a copy of this real file or folder.
  std::optional<std::string> text = {};  ///< It is a file with this text.
  std::string shared = {};               ///< All mounts with this name show the same folder.
  bool is_empty = false;                 ///< It begins without the files of the image.
  bool is_temporary = false;             ///< It is empty at each start.
  bool is_read_only = false;
  bool is_secret = false;  ///< Summaries mask its text.
};

/// What a container waits for before its first start.
enum class Dependency : std::uint8_t { started, healthy, completed };

/// How Docker or Podman builds an image.
struct ImageBuild {
  std::string context = {};
  std::string dockerfile = {};  ///< Its path begins at the context. If it is empty, the engine chooses.
  std::optional<std::string> text = {};  ///< It takes the place of a Dockerfile.
  std::vector<std::string> options = {};

  /// These images are built before, in this order. Each has its name.
  std::vector<ImageBuild> bases = {};
  std::string name = {};

  static bool is_remote(std::string_view context) {
    return context.contains("://") || context.starts_with("git@");
  }
  friend bool operator==(const ImageBuild&, const ImageBuild&) = default;
};

/// What is left out comes from the image.
struct Container {
  std::string image = {};
  std::optional<std::vector<std::string>> entrypoint = {};
  std::optional<std::vector<std::string>> arguments = {};
  std::vector<std::string> environment = {};  ///< Each has the form NAME=value, and no placeholders.
  std::vector<std::string> unset = {};        ///< It lacks these variables of the image.
  std::string user = {};
  std::string directory = {};
  std::string stop_signal = {};
  Duration stop_grace = 10 * kSecond;
  bool has_init = false;
  bool is_read_only = false;        ///< It can change only its volumes.
  bool needs_first_run = true;      ///< A first run must still find its ports and its program.
  std::optional<bool> is_job = {};  ///< If this is not known, it may exit with 0, and nobody waits for that.
  std::optional<std::uint32_t> address = {};
  std::vector<Mount> mounts = {};
  std::map<std::string, Dependency> dependencies = {};  ///< The keys are the names of groups.
  std::optional<ImageBuild> build = {};
  std::string recognized = {};  ///< A first run has found this known server in it. It may be empty.
  std::string cluster = {};     ///< See `cluster_of`.
};

/// Returns the number of a signal such as "SIGTERM", "term", "RTMIN+3" or "15". It is 0 for any other text.
int signal_named(std::string_view name);

}  // namespace hearsay::scenario
