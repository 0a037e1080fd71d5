#pragma once

// From the command line of a node to the program that the kernel starts.

#include <string>
#include <vector>

#include "host/launch.hpp"

namespace hearsay::host {

/// How a node starts.
struct Command {
  std::string line;                           ///< for a shell
  std::string folder = {};                    ///< where it starts; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value, besides what Hearsay was started with

  friend auto operator<=>(const Command&, const Command&) = default;
};

/// The ways to start a command, the fastest first: without a shell if the line has only plain words, and with
/// one. NODE_DIR is `node_folder`.
std::vector<Launch> launches_of(const Command& command, const std::string& node_folder);

}  // namespace hearsay::host
