#pragma once

// Records the recent output of each process, as evidence if it crashes. The log is not enough: all processes
// of a server share it, and a wrapper may change or delay its lines. So the host captures the bytes at the
// moment of the write.

#include <sys/types.h>

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

#include "base/process_exit.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// What one process has written in the last second of virtual time. If that is a lot, only its beginning, its
/// end and any stack traces are kept.
class RecentOutput {
 public:
  void add(pid_t thread, Nanos now, std::string_view bytes);

  /// Records that a fault has delayed a system call of the process by `stall`. That time does not count
  /// towards the age of the output, so the delay does not make any line expire.
  void add_stall(Nanos stall) { stalled_ += stall; }

  /// Adds the output of a child that has ended, since a script prints through the programs that it runs.
  void add_child(const RecentOutput& child, Nanos now);

  /// Returns the lines of the last second, grouped by thread. `last_thread` is the thread that ended the
  /// process.
  LastOutput lines(Nanos now, pid_t last_thread) const;

 private:
  struct Write {
    pid_t thread;
    Nanos at;  // The time of the write, minus all earlier delays from `add_stall`.
    std::string bytes;
  };

  struct Writes {
    std::deque<Write> all;
    std::size_t size = 0;

    void push(Write write);
    Write pop();
  };

  Writes first_;  // The oldest writes, which move here when `last_` overflows.
  Writes last_;
  Nanos stalled_ = 0;
};

}  // namespace hearsay::host
