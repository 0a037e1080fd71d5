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

/// How the kernel starts a program.
struct Launch {
  std::string path;                           ///< of the program
  std::vector<std::string> arguments;         ///< the first one is its name
  std::vector<std::string> environment = {};  ///< NAME=value
  std::string directory = {};                 ///< where it runs; empty: where Hearsay was started

  friend bool operator==(const Launch&, const Launch&) = default;
};

/// Starts the first of the launches that works, in a process group of its own. All must have the same folder.
/// If none works, the process exits with 127. `files` become its standard input, output and error. If
/// `filter` is not null, the calls of the program are trapped. Throws CannotRun if no process can be started.
pid_t start(const std::vector<Launch>& launches, const std::array<int, 3>& files, SeccompFilter* filter,
            const Isolation* isolation = nullptr);

/// Runs `work` in a new process that shares our memory and our descriptors. `flags` are further flags of
/// clone. `stack` must outlive the process.
pid_t start_beside(int (*work)(void*), void* argument, std::vector<char>& stack, int flags);

/// A file in memory for what a tool prints.
class ToolOutput {
 public:
  /// Throws std::system_error.
  ToolOutput();

  int number() const { return file_.number(); }
  std::string text(std::size_t max = std::string::npos) const { return read_file(file_.path(), max); }

 private:
  Descriptor file_;
};

struct ToolSetup {
  int output;
  int errors;
  bool searches_path = true;
  bool has_own_group = false;    ///< The tool then gets no ^C from the terminal.
  char** environment = nullptr;  ///< Null means our own.
};

/// Starts a program that is not under test, without a shell and without input. Sets `error` if that fails.
pid_t start_tool(const std::vector<std::string>& words, const ToolSetup& setup, std::error_code& error);

/// The Launch that would start the program which `process` runs now. Its NODE_DIR is `directory`. Returns
/// nothing if the path of `directory` is also elsewhere in its arguments or environment, if it has other
/// limits on resources than we gave it, or if the folder is not empty.
std::optional<Launch> launch_of(pid_t process, const std::string& directory);

/// The same Launch, with `directory` as NODE_DIR.
Launch with_directory(Launch launch, const std::string& directory);

}  // namespace hearsay::host
