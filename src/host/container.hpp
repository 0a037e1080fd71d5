#pragma once

// What differs for the programs of a node that runs in an image.

#include <csignal>
#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::host {

/// The kernel knows one user in a container. Each process is told the ids that it has asked for.
struct UserIds {
  std::uint32_t user = 0;
  std::uint32_t group = 0;
};

struct Container {
  std::vector<std::string> environment = {};  ///< A command in it gets none of the caller's variables.
  std::string directory = "/";
  UserIds ids = {};
  int stop_signal = SIGTERM;
  bool has_init = false;  ///< The first process is not shown as process 1.
};

}  // namespace hearsay::host
