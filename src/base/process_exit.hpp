#pragma once

// Describes how a process ended: the cause, its stack, and its last output.

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {

/// The signals that indicate a bug in the process that receives them.
inline constexpr std::array kFatalSignals = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};

/// One frame of a stack.
struct Frame {
  std::string function = {};  ///< The function name. Empty if there is no symbol.
  std::string source = {};    ///< The source line, such as "cluster.c:4711". Empty if unknown.
  std::string file = {};      ///< The path of the executable or library. Empty if the code is in no file.
  std::uint64_t offset = 0;   ///< The offset of the code in `file`.
  /// For a hang: whether the thread was seen to return from this frame. If so, the endless loop is in an
  /// outer frame.
  bool was_returned_from = false;

  /// Returns a description such as "clusterCron at cluster.c:4711 (redis-server)".
  std::string text() const;
};

/// The stack of one thread of a program whose threads are all blocked.
struct ThreadStack {
  std::vector<Frame> frames = {};  ///< The innermost frame comes first.
  bool has_no_timeout = false;     ///< Whether the thread waits without a timeout.

  /// If the thread waits for a mutex, the index of the mutex's owner in `Stacks::threads`.
  std::optional<std::size_t> waits_for = {};
};

/// The stacks of all threads of a program.
struct Stacks {
  std::vector<std::string> lines = {};    ///< The stacks as text. An empty line ends each stack.
  std::vector<ThreadStack> threads = {};  ///< Empty if the program's own runtime printed `lines`.
};

/// What one process wrote in its last second. It is captured as the process wrote it, before a wrapper script
/// that reads the output could alter it.
struct LastOutput {
  /// The lines of each thread. The thread that wrote last comes last.
  std::vector<std::vector<std::string>> threads = {};

  /// The index in `threads` of the thread that ended the process, if that thread wrote just before the end.
  std::optional<std::size_t> ending_thread = {};

  /// Returns the lines of all threads, one thread after the other.
  std::vector<std::string_view> lines() const;

  /// Returns the last non-empty line of `ending_thread`, or an empty string if there is none.
  std::string_view last_line() const;
};

struct ProcessExit {
  enum class Cause : std::uint8_t {
    status,
    signal,
    hang,
    /// Hearsay killed the process because it misused its standard output, such as by closing it or by writing
    /// too long a line.
    breach,
  };

  Cause by;
  std::string words;  ///< A description such as "exited with status 1".
  int code = 0;       ///< The exit status or the signal number.

  bool is_panic = false;          ///< Whether a panic or an uncaught exception caused the exit status.
  std::vector<Frame> stack = {};  ///< The stack, innermost frame first. Empty unless the process was traced.

  std::shared_ptr<LastOutput> output = {};  ///< Null if log lines cannot be attributed to processes.
  std::string program = {};                 ///< The path of the executable, if it exited by itself.
  bool is_deliberate = false;               ///< Whether the program explicitly asked its runtime to exit.

  /// Decodes a status from `wait`.
  static ProcessExit of_wait(int status);

  bool has_status(int status) const { return by == Cause::status && code == status; }
  bool has_signal(int signal) const { return by == Cause::signal && code == signal; }

  /// Whether the exit status is 126 or 127, with which a shell reports that it cannot start a command.
  bool could_not_start() const { return has_status(126) || has_status(127); }

  /// Whether the exit indicates a bug: a panic, a hang or a fatal signal.
  bool is_crash() const {
    return is_panic || by == Cause::hang ||
           (by == Cause::signal && std::ranges::contains(kFatalSignals, code));
  }
};

}  // namespace hearsay
