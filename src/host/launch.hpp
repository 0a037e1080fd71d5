#pragma once

#include <sys/types.h>

#include <array>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/trapped_start.hpp"

namespace hearsay::host {

/// How a program is started.
struct Launch {
  std::string path;                      ///< of the program
  std::vector<std::string> arguments;    ///< the first one is its name
  std::vector<std::string> environment;  ///< NAME=value
  std::string folder = {};               ///< where it runs; empty: where Hearsay was started

  friend bool operator==(const Launch&, const Launch&) = default;
};

/// The Launch of a shell script, with the environment of this process.
Launch launch_of_script(const std::string& script);

/// Between fork and exec, a new process has all open files of this one. Lock this to start a process, or to
/// close a file so that the other side sees it at once.
std::mutex& new_process();

/// Starts a program in a process group of its own. `files` become its standard input, output and error. If
/// `trapped` is not null, its system calls are trapped from the start. Throws CannotRun if no process can be
/// started.
pid_t start(const Launch& launch, const std::array<int, 3>& files, const TrappedStart* trapped);

/// The Launch that would start the program which `process` runs now. Its NODE_DIR is `folder`. Returns
/// nothing if the path of `folder` is also elsewhere in its arguments or environment, if it has other limits
/// on resources than we gave it, or if the folder is not empty.
std::optional<Launch> launch_of(pid_t process, const std::string& folder);

/// The same Launch, with `folder` as NODE_DIR.
Launch with_folder(Launch launch, const std::string& folder);

}  // namespace hearsay::host
