#pragma once

// Turns the command line of a node into the arguments and environment for `execve`.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/container.hpp"
#include "host/launch.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// The command that starts a node.
struct Command {
  std::string line;                           ///< A shell command line.
  std::string directory = {};                 ///< The working directory. If empty, Hearsay's own.
  std::vector<std::string> environment = {};  ///< NAME=value entries. A later one wins.

  /// Whether to set the environment variable `kAssertionsVariable` to the file from which Hearsay reads the
  /// node's assertions. An entry in `environment` overrides it.
  bool has_assertions = false;
  bool has_temporary_directory = false;  ///< Whether to point TMPDIR at the node's temporary directory.

  /// If set, the command runs in a container image. It then executes `words`, or `line` if `words` is empty.
  std::shared_ptr<const Container> container = {};
  std::vector<std::string> words = {};

  friend auto operator<=>(const Command&, const Command&) = default;
};

/// The variable that names the file to which the Antithesis SDK writes a program's assertions.
inline constexpr std::string_view kAssertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT=";

/// Adds a NAME=value `assignment` to `environment`, and removes any earlier value of that variable.
void set_variable(std::vector<std::string>& environment, const std::string& assignment);

/// Returns each path at which a shell with this `environment` would look for `program`.
std::vector<std::string> paths_in(const std::vector<std::string>& environment, const std::string& program);

/// Returns the ways to start `command`, to be tried in order: directly, if the line has only plain words, and
/// then through a shell. NODE_DIR is set to `node_directory`.
std::vector<Launch> launches_of(const Command& command, const std::string& node_directory);

}  // namespace hearsay::host
