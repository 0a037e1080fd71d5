#pragma once

// Captures the stack of a program that crashes or hangs, as a debugger would.

#include <sys/types.h>

#include <atomic>
#include <functional>
#include <future>
#include <map>
#include <set>
#include <thread>
#include <vector>

#include "host/backtrace.hpp"

namespace hearsay::host {

/// Traces a program with ptrace from a dedicated thread, and forwards each signal to it. The kernel detaches
/// when that thread ends. Where ptrace is forbidden, no stack is captured.
class Tracer {
 public:
  /// Traces `threads`, and all threads and processes that they start. `child` is not reaped, since its parent
  /// needs its status.
  Tracer(const std::vector<pid_t>& threads, pid_t child);
  ~Tracer() { finish(); }
  Tracer(const Tracer&) = delete;
  Tracer& operator=(const Tracer&) = delete;

  /// Stops tracing, and returns the stack at the signal that killed a process, innermost frame first. A
  /// signal that the process survived does not count. If there was no such signal, it returns the stack of
  /// the thread `spinning`, unless that is 0. A thread cannot stop while it is in a trapped call, so
  /// `release` must end that call.
  std::vector<Frame> finish(pid_t spinning = 0, std::function<void()> release = {});

 private:
  /// A signal from `kFatalSignals` that a process has caught or ignored.
  struct Handled {
    pid_t thread = 0;
    int signal = 0;
    Backtrace backtrace = {};
  };

  void follow();
  bool serve(pid_t thread);
  bool note_loop(pid_t thread);
  bool note_signal(pid_t thread, int signal);
  void note_exit(pid_t thread, int status);

  pid_t child_;
  std::set<pid_t> threads_;
  std::map<pid_t, Handled> handled_;  // The latest such signal of each process.
  std::vector<Frame> stack_;
  std::atomic<pid_t> spinning_ = 0;
  std::function<void()> release_;
  std::atomic<bool> is_over_ = false;
  bool has_interrupted_ = false;
  int samples_ = 0;              // The number of samples taken of the looping thread.
  std::uint64_t outermost_ = 0;  // The highest stack pointer among those samples.
  std::promise<void> attached_;
  std::thread tracer_;
};

}  // namespace hearsay::host
