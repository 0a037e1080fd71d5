#pragma once

// In real time, the kernel runs a program as it likes. Only the calls are trapped that could hide a failure,
// or meet the edge of a mount. They get the handlers of virtual time.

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

/// A thread of its own answers the calls of one node.
class RealTimeCalls {
 public:
  /// `listener` is that of a filter with Traps::real_time. `first` is left for its parent to wait for.
  RealTimeCalls(Descriptor listener, pid_t first, const Disk& disk, StreamEnd& standard);

  /// Kills all processes that it knows, since nobody would answer their calls.
  ~RealTimeCalls();
  RealTimeCalls(const RealTimeCalls&) = delete;
  RealTimeCalls& operator=(const RealTimeCalls&) = delete;

  /// The crashes of other processes than the first, since the last call.
  std::vector<ProcessExit> take_crashes();

  /// Throws what a handler has thrown. That call never ends.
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
  FileTimes times_{0};  // Files show their real times, so nobody reads these.
  Disk disk_;
  Machine machine_;
  std::vector<Thread> callers_;  // Their calls have no answer yet.
  Descriptor stop_;
  std::mutex mutex_;  // for the next two
  std::vector<ProcessExit> crashes_;
  std::exception_ptr refusal_;
  std::thread thread_;
};

}  // namespace hearsay::host
