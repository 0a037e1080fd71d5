#pragma once

// Settings for a node that runs in a container image.

#include <csignal>
#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::host {

/// The emulated user and group of a process in a container. The container's user namespace has only one real
/// user, so Hearsay reports to each process the ids that it has set.
struct UserIds {
  std::uint32_t user = 0;
  std::uint32_t group = 0;
};

struct Container {
  std::vector<std::string> environment = {};  ///< A command in the container inherits no variable of Hearsay.
  std::string directory = "/";
  UserIds ids = {};
  int stop_signal = SIGTERM;
  /// If true, the first process is not shown as process 1, as with `docker run --init`.
  bool has_init = false;
};

}  // namespace hearsay::host
