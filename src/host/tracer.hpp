#pragma once

// Takes the stack of a program that crashes or hangs, as a debugger would.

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

/// A thread of its own traces the program, and hands each signal on. The kernel detaches when that thread
/// ends. Where ptrace is forbidden, there is no stack.
class Tracer {
 public:
  /// Traces these threads, and all that they start. `child` is left for its parent to wait for.
  Tracer(const std::vector<pid_t>& threads, pid_t child);
  ~Tracer() { finish(); }
  Tracer(const Tracer&) = delete;
  Tracer& operator=(const Tracer&) = delete;

  /// Returns the frames at the signal that ended a process, the innermost first. A signal that the process
  /// survived does not count. Without one, those of the thread `spinning`, unless that is 0. A thread cannot
  /// stop while its call is trapped, so `release` must end that call.
  std::vector<Frame> finish(pid_t spinning = 0, std::function<void()> release = {});

 private:
  /// A signal of kFatalSignals that a process has caught or ignored.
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
  std::map<pid_t, Handled> handled_;  // the last one of each process
  std::vector<Frame> stack_;
  std::atomic<pid_t> spinning_ = 0;
  std::function<void()> release_;
  std::atomic<bool> is_over_ = false;
  bool has_interrupted_ = false;
  int samples_ = 0;              // of the loop
  std::uint64_t outermost_ = 0;  // the greatest stack pointer among them
  std::promise<void> attached_;
  std::thread tracer_;
};

}  // namespace hearsay::host
