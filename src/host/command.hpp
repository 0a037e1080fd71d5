#pragma once

// From the command line of a node to the program that the kernel starts.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/container.hpp"
#include "host/launch.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// How a node starts.
struct Command {
  std::string line;                           ///< for a shell
  std::string directory = {};                 ///< where it starts; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value; a later one wins

  bool has_assertions = false;           ///< it is told of that file, unless the user has named another one
  bool has_temporary_directory = false;  ///< TMPDIR names that of its node

  /// With this, the command runs in an image. It starts these words if it has any, and else its line.
  std::shared_ptr<const Container> container = {};
  std::vector<std::string> words = {};

  friend auto operator<=>(const Command&, const Command&) = default;
};

inline constexpr std::string_view kAssertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT=";

/// Sets a variable of the form NAME=value, in the place of an earlier one.
void set_variable(std::vector<std::string>& environment, const std::string& assignment);

/// Returns each path at which a shell with these variables would look for a program.
std::vector<std::string> paths_in(const std::vector<std::string>& environment, const std::string& program);

/// The ways to start a command, the fastest first: without a shell if the line has only plain words, and with
/// one. NODE_DIR is `node_directory`.
std::vector<Launch> launches_of(const Command& command, const std::string& node_directory);

}  // namespace hearsay::host
