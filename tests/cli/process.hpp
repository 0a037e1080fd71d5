#pragma once

// Runs the hearsay program as its users do, and makes temporary folders for their files.

#include <sys/types.h>

#include <csignal>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/socket.hpp"

namespace hearsay::cli {

/// A temporary folder. The destructor deletes it with all files in it.
class Folder {
 public:
  Folder();
  ~Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  std::string path(std::string_view name) const;

  /// Writes a file; returns its path.
  std::string write(std::string_view name, std::string_view text) const;

 private:
  std::string path_;
};

std::string text_of(const std::string& path);

/// The lines of a text, without their ends.
std::vector<std::string> lines_of(const std::string& text);

struct Surroundings {
  std::vector<std::string> environment = {};  ///< NAME=VALUE, added to the environment of the tests
  std::string directory = {};                    ///< its working directory; empty: that of the tests
  std::uint64_t most_files = 0;               ///< how many files it may open; 0: as the tests
  std::uint64_t most_bytes = 0;               ///< how large a file it may write; 0: as the tests
  std::uint64_t most_memory = 0;              ///< `ulimit -m`, in bytes; 0: as the tests
  bool narrow = false;                        ///< its stdout is a pipe of only one page
  bool terminal = false;                      ///< its stdout and stderr are a terminal
  std::string out = {};                       ///< the file that its stdout goes to; empty: none
  bool leads_group = false;                   ///< it has a session and a process group of its own
  std::string without_capabilities = {};      ///< that root gives up, such as "-sys_admin"
  std::string launcher = {};                  ///< a script for bash that starts it with `exec "$@"`
};

/// How a program ended, and what it printed.
struct Ended {
  int exit_code = -1;  ///< -signal when a signal ended it
  std::string out;
  std::string err;
};

/// A running hearsay. Each wait has a timeout that only a hang reaches, and then throws.
class Process {
 public:
  explicit Process(const std::vector<std::string>& arguments, const Surroundings& surroundings = {});

  /// Kills it if it still runs.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void signal(int number) const { kill(pid_, number); }
  void signal_group(int number) const { kill(-pid_, number); }

  /// Whether it has ended. `wait` must still be called.
  bool has_ended() const;

  /// Reads its stdout and stderr until one of them holds `text`.
  void wait_for(std::string_view text);

  /// What was read of its stderr so far.
  const std::string& errors() const { return err_; }

  /// Waits, without reading, until the pipe of its stdout is full.
  void wait_until_stdout_is_full() const;

  /// Stops reading its stdout for good.
  void hang_up() { stdout_ = testing::Descriptor(-1); }

  /// Reads all that it still writes, and waits for its end.
  Ended wait();

  /// As `wait`, but reads its stdout only after its end.
  Ended wait_unread();

 private:
  bool read_more(bool stdout_too = true);

  testing::Descriptor stdout_;
  testing::Descriptor stderr_;
  pid_t pid_ = -1;
  std::string out_;
  std::string err_;
};

/// Runs hearsay to its end.
Ended hearsay(const std::vector<std::string>& arguments, const Surroundings& surroundings = {});

/// A short scenario that passes. `more` is TOML that is appended.
std::string quick(std::string_view more = "");

/// A scenario that takes longer than any test.
std::string endless();

}  // namespace hearsay::cli
