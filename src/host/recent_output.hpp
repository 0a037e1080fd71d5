#pragma once

// All processes of a server share one log, and a wrapper may change or hold back its lines. So the host also
// notes what each process writes, at the moment of the write. If the process crashes, that is its evidence.

#include <sys/types.h>

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

#include "base/process_exit.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// What one process has written in the last second. Of much output, it keeps the beginning and the end.
class RecentOutput {
 public:
  void add(pid_t thread, Nanos now, std::string_view bytes);

  /// Stops the clock of this output for the length of a stall, so that a stall makes no line too old.
  void add_stall(Nanos stall) { stalled_ += stall; }

  /// Adds the output of a child that has ended. A script prints through the programs that it runs.
  void add_child(const RecentOutput& child, Nanos now);

  /// Returns the lines of the last second. `last_thread` has ended the process.
  LastOutput lines(Nanos now, pid_t last_thread) const;

 private:
  struct Write {
    pid_t thread;
    Nanos at;  // without the time of all earlier stalls
    std::string bytes;
  };

  struct Writes {
    std::deque<Write> all;
    std::size_t size = 0;

    void push(Write write);
    Write pop();
  };

  Writes first_;  // the oldest ones, once `last_` is full
  Writes last_;
  Nanos stalled_ = 0;
};

}  // namespace hearsay::host
