#pragma once

// How a process has ended, and where it was then.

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

/// The signals that only a bug raises.
inline constexpr std::array kFatalSignals = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};

/// One frame of a stack.
struct Frame {
  std::string function = {};  ///< empty: the file has no symbol for it
  std::string source = {};    ///< "cluster.c:4711"; empty: it is not known
  std::string file = {};      ///< the path of the program or library; empty: the code lies in none
  std::uint64_t offset = 0;   ///< in that file
  bool is_left = false;       ///< of a hang: the thread returns from this frame, so the loop is further out

  /// "clusterCron at cluster.c:4711 (redis-server)"
  std::string text() const;
};

/// The stack of one thread of a program that rests.
struct ThreadStack {
  std::vector<Frame> frames = {};  ///< The innermost comes first.
  bool has_no_timeout = false;     ///< Its wait does not end by itself.

  /// If it waits for a mutex: the thread that holds it, by its place among the stacks.
  std::optional<std::size_t> waits_for = {};
};

/// The stacks of all threads of a program.
struct Stacks {
  std::vector<std::string> lines = {};    ///< An empty line ends each stack.
  std::vector<ThreadStack> threads = {};  ///< Empty if the program's runtime has printed the lines.
};

/// What one process wrote in its last second, before any wrapper could change it.
struct LastOutput {
  /// The lines of each thread. The thread that wrote last comes last.
  std::vector<std::vector<std::string>> threads = {};

  /// The place of the thread that ended the process, if it wrote something right before.
  std::optional<std::size_t> ending_thread = {};

  /// The lines of all threads, one thread after the other.
  std::vector<std::string_view> lines() const;

  /// The last line of the ending thread that is not empty. Empty if there is none.
  std::string_view last_line() const;
};

struct ProcessExit {
  enum class Cause : std::uint8_t {
    status,
    signal,
    hang,
    breach,  ///< it broke the rules for its output, so it was killed
  };

  Cause by;
  std::string words;  ///< "exited with status 1"
  int code = 0;       ///< the status or the signal

  bool is_panic = false;          ///< a panic or an uncaught exception has caused its status
  std::vector<Frame> stack = {};  ///< the innermost frame first; only if the process was traced

  std::shared_ptr<LastOutput> output = {};  ///< Null if it is not known which process wrote which line.
  std::string program = {};                 ///< The path of the program, if it has exited.
  bool is_deliberate = false;               ///< The program has asked its runtime for this exit.

  /// From the status that `wait` gives.
  static ProcessExit of_wait(int status);

  bool has_status(int status) const { return by == Cause::status && code == status; }
  bool has_signal(int signal) const { return by == Cause::signal && code == signal; }

  /// A shell exits with 126 or 127 if it cannot start the command.
  bool could_not_start() const { return has_status(126) || has_status(127); }

  /// Whether only a bug ends a process like this.
  bool is_crash() const {
    return is_panic || by == Cause::hang ||
           (by == Cause::signal && std::ranges::contains(kFatalSignals, code));
  }
};

}  // namespace hearsay
