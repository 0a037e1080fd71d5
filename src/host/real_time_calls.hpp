#pragma once

// Handles the few system calls that are trapped in real time, where the kernel schedules the program freely.
// A call is trapped only if it could hide a failure, or behave differently because of the node's mounts. The
// handlers are the same as in virtual time.

#include <sys/types.h>

#include <exception>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "host/disk.hpp"
#include "host/machine.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Responds to the trapped calls of one node, on a dedicated thread.
class RealTimeCalls {
 public:
  /// `listener` must come from a `SeccompFilter` that was built for real time (`Traps::real_time`). `first`
  /// is the node's first process, which the caller reaps.
  RealTimeCalls(Descriptor listener, pid_t first, const Disk& disk, StreamEnd& standard);

  /// Kills all known processes of the node, since nobody would respond to their calls any more.
  ~RealTimeCalls();
  RealTimeCalls(const RealTimeCalls&) = delete;
  RealTimeCalls& operator=(const RealTimeCalls&) = delete;

  /// Returns the crashes since the last call, except that of the first process.
  std::vector<ProcessExit> take_crashes();

  /// Rethrows an exception that a handler has thrown. The system call that caused it stays blocked forever.
  void check();

 private:
  void follow();
  void receive();
  bool tries_to_answer(Thread& thread);
  std::optional<SyscallResult> handle(Syscall& call);
  std::optional<SyscallResult> attempt_wait(Syscall& call);
  Process& process_with(pid_t id);
  void note_ends();

  pid_t first_;
  FileTimes times_{0};  // Required by `Disk`, but never read: in real time, files show their real timestamps.
  Disk disk_;
  Machine machine_;
  std::vector<Thread> callers_;  // The threads whose trapped calls have no response yet.
  Descriptor stop_;
  std::mutex mutex_;  // Guards `crashes_` and `refusal_`.
  std::vector<ProcessExit> crashes_;
  std::exception_ptr refusal_;
  std::thread thread_;
};

}  // namespace hearsay::host
