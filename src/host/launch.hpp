#pragma once

#include <sys/types.h>

#include <array>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "base/read_file.hpp"
#include "host/descriptor.hpp"
#include "host/filter.hpp"
#include "host/isolation.hpp"

namespace hearsay::host {

/// The arguments of one `execve`, and the working directory for it.
struct Launch {
  std::string path;                           ///< The executable.
  std::vector<std::string> arguments;         ///< The first one is the program's name.
  std::vector<std::string> environment = {};  ///< NAME=value entries.
  std::string directory = {};                 ///< The working directory. If empty, Hearsay's own.

  friend bool operator==(const Launch&, const Launch&) = default;
};

/// Starts a process in a new process group, which executes the first of `launches` that works, or else exits
/// with 127. All launches must have the same working directory. `files` become the standard input, output and
/// error. If `filter` is not null, the program's system calls are trapped. Throws `CannotRun` if no process
/// can be started.
pid_t start(const std::vector<Launch>& launches, const std::array<int, 3>& files, SeccompFilter* filter,
            const Isolation* isolation = nullptr);

/// Runs `work` in a new process that shares Hearsay's memory and descriptors. `flags` are additional flags
/// for `clone`. `stack` must outlive the process.
pid_t start_helper_process(int (*work)(void*), void* argument, std::vector<char>& stack, int flags);

/// An in-memory file that captures the output of an external tool.
class ToolOutput {
 public:
  /// Throws `std::system_error` if the file cannot be created.
  ToolOutput();

  int number() const { return file_.number(); }
  std::string text(std::size_t max = std::string::npos) const { return read_file(file_.path(), max); }

 private:
  Descriptor file_;
};

/// The options of `start_tool`. `output` and `errors` become the tool's standard output and error.
struct ToolSetup {
  int output;
  int errors;
  bool searches_path = true;
  bool has_own_group = false;    ///< In its own process group, the tool gets no ^C from the terminal.
  char** environment = nullptr;  ///< If null, the tool inherits Hearsay's environment.
};

/// Starts an external tool, which is not under test, without a shell and with empty input. Sets `error` on
/// failure.
pid_t start_tool(const std::vector<std::string>& words, const ToolSetup& setup, std::error_code& error);

/// Returns a `Launch` that would directly start the program which `process` is running, skipping any wrapper
/// script that started it. `directory` is the node's own directory, which the program finds in the variable
/// NODE_DIR.
///
/// Returns nothing if a wrapper may have done setup that the `Launch` would not reproduce: `directory`
/// appears elsewhere in the arguments or the environment, the resource limits were changed, or `directory` is
/// not empty.
std::optional<Launch> launch_of(pid_t process, const std::string& directory);

/// Returns `launch` adapted to another node, whose NODE_DIR is `directory`.
Launch with_directory(Launch launch, const std::string& directory);

}  // namespace hearsay::host
