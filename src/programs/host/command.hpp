#pragma once

// From the command line of a node to the program that the kernel starts.

#include <string>
#include <string_view>
#include <vector>

#include "programs/host/launch.hpp"

namespace hearsay::host {

/// How a node starts.
struct Command {
  std::string line;                           ///< for a shell
  std::string folder = {};                    ///< where it starts; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value, besides what Hearsay was started with

  bool has_assertions = false;  ///< it is told of that file, unless the user has named another one

  friend auto operator<=>(const Command&, const Command&) = default;
};

/// The file for the assertions of the node that has this folder. It lies beside the folder, where no fault
/// hits it.
inline std::string assertions_of(const std::string& node_folder) { return node_folder + ".assertions"; }
inline constexpr std::string_view kAssertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT=";

/// The ways to start a command, the fastest first: without a shell if the line has only plain words, and with
/// one. NODE_DIR is `node_folder`.
std::vector<Launch> launches_of(const Command& command, const std::string& node_folder);

}  // namespace hearsay::host
