#pragma once

// The state of a thread whose calls are trapped.

#include <linux/seccomp.h>
#include <sys/types.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>

namespace hearsay::host {

class Program;

/// Nanoseconds of virtual time, as programs count them.
using Nanos = std::int64_t;
inline constexpr Nanos kForever = std::numeric_limits<Nanos>::max();

/// How a trapped call ends.
struct Answer {
  enum class Kind {
    go_on,  ///< the kernel executes it
    end,    ///< the kernel executes it, and it never returns
    give,   ///< it returns `result`, and the kernel never sees it
    wait,   ///< it stays trapped until `until`, or until it can go on
  } kind = Kind::go_on;
  std::int64_t result = 0;  ///< negative: the number of an error
  Nanos until = kForever;
  bool others_first = false;  ///< other threads that can run go first

  static Answer go_on() { return {}; }
  static Answer give(std::int64_t result) { return {.kind = Kind::give, .result = result}; }
  static Answer wait(Nanos until = kForever) { return {.kind = Kind::wait, .until = until}; }
  Answer after_others() const {
    Answer later = *this;
    later.others_first = true;
    return later;
  }
};

struct Thread {
  pid_t id = 0;
  Program* program = nullptr;
  enum class State {
    running,
    trapped,   ///< its call waits
    queued,    ///< it goes on when its turn comes
    replaced,  ///< it called vfork: it sleeps until its child runs a program of its own
  } state = State::running;
  seccomp_notif call = {};            ///< the thread's last call
  std::optional<Answer> answer = {};  ///< for a queued thread; none: its call was not handled yet
  Nanos until = kForever;             ///< when a trapped call ends by itself
  int looks = 0;                      ///< how often it waited because it polled, since its last real wait
  std::uint64_t looked_after = 0;     ///< value of `calls_` when its files were last not ready

  bool left_by_signal = false;  ///< a signal ended its last trapped call

  /// Whether `other` has the same number and arguments as the last call.
  bool repeats(const seccomp_data& other) const {
    return other.nr == call.data.nr && std::ranges::equal(other.args, call.data.args);
  }
  int number() const { return call.data.nr; }
  std::uint64_t argument(int which) const { return call.data.args[which]; }
};

}  // namespace hearsay::host
