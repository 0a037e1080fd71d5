#pragma once

// How a process has ended, and where it was then.

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdint>
#include <string>
#include <vector>

namespace hearsay {

/// The signals that only a bug raises.
inline constexpr std::array kFatalSignals = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};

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

struct Ending {
  enum class By : std::uint8_t {
    status,
    signal,
    hang,
    breach,  ///< it broke the rules for its output, so it was killed
  };

  By by;
  std::string words;  ///< "exited with status 1"
  int code = 0;       ///< the status or the signal

  bool is_panic = false;          ///< a panic or an uncaught exception has caused its status
  std::vector<Frame> stack = {};  ///< the innermost frame first; only if the process was traced

  /// From the status that `wait` gives.
  static Ending of_wait(int status);

  bool has_status(int status) const { return by == By::status && code == status; }
  bool has_signal(int signal) const { return by == By::signal && code == signal; }

  /// A shell exits with 126 or 127 if it cannot start the command.
  bool could_not_start() const { return has_status(126) || has_status(127); }

  /// Whether only a bug ends a process like this.
  bool is_crash() const {
    return is_panic || by == By::hang || (by == By::signal && std::ranges::count(kFatalSignals, code) > 0);
  }
};

}  // namespace hearsay
