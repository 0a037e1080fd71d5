#pragma once

// A thread whose calls are trapped, and how a trapped call ends.

#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <optional>

#include "host/traces.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

class Syscall;
class Process;
struct SyscallResult;

/// What a call waits for. The supervisor calls these functions only when it can answer at once. So they may
/// do what the call does.
struct SyscallWait {
  /// When the call ends by itself.
  Nanos until = kForever;

  /// Ends the call if what it waits for has come. Null: only time, a signal or another handler ends it.
  std::optional<SyscallResult> (*attempt)(Syscall& call) = nullptr;

  /// Ends the call at `until`. Null: it returns 0.
  SyscallResult (*on_timeout)(Syscall& call) = nullptr;

  /// Ends the call because a signal handler must run; nothing: it waits on. Null: the kernel executes the
  /// call, sees the signal at once, and ends or restarts the call by its own rules.
  std::optional<SyscallResult> (*on_signal)(Syscall& call) = nullptr;

  std::uint64_t futex = 0;       ///< the address of the futex that it waits for
  bool ends_at_date = false;     ///< so a step of the wall clock moves `until`
  bool reads_input = false;      ///< it takes the node's standard input past the pipe
  bool has_no_work = false;      ///< a runtime waits like this with a thread that has nothing to do
  Nanos asked_until = kForever;  ///< when a thread that oversleeps wanted to wake
};

struct SyscallResult {
  enum class Kind {
    go_on,     ///< the kernel executes the call
    give,      ///< the call returns `result`, and the kernel never sees it
    yield,     ///< like `give`, but other threads go first
    wait,      ///< the call stays trapped
    fork,      ///< like `go_on`, and a new thread will make calls
    exit,      ///< the kernel executes the call, and the thread ends
    exit_all,  ///< the same for its whole process
  } kind = Kind::go_on;
  std::int64_t result = 0;  ///< negative: the number of an error. For `fork`: the flags of clone
  SyscallWait waits = {};

  static SyscallResult go_on() { return {}; }
  static SyscallResult give(std::int64_t result) { return {.kind = Kind::give, .result = result}; }
  static SyscallResult wait(const SyscallWait& waits) { return {.kind = Kind::wait, .waits = waits}; }
};

struct Thread {
  pid_t id = 0;
  Process* process = nullptr;
  enum class State {
    running,
    unhandled,  ///< it has lost its turn. No handler has seen its call
    waiting,    ///< for `wait`
    ready,      ///< its call returns `result` when its turn comes
    vforked,    ///< it sleeps until its child runs a program of its own, or ends
  } state = State::running;
  seccomp_notif call = {};  ///< its last call
  SyscallWait wait = {};
  std::int64_t result = 0;
  std::uint64_t waits_since = 0;  ///< the number of the call in which it waits
  std::uint64_t attempted = 0;    ///< how much had happened when `wait.attempt` last failed
  std::uint64_t moved = 0;        ///< bytes that its call on a virtual socket has sent or received so far
  std::uint64_t calls = 0;        ///< that it has made in this instant
  int polls = 0;                  ///< how often it had to wait because it polled, since its last real wait
  int polls_at_wait = 0;          ///< It is that count when the thread last began to wait.
  int busy_waits = 0;             ///< So many of its waits in a row came only from polling.
  std::uint64_t clock_reads = 0;  ///< It has read the clock so often in a row, up to this call.
  std::uint64_t earlier_clock_reads = 0;  ///< It is that count up to the call before.
  bool has_signal = false;                ///< a signal handler runs when its call ends
  bool is_late = false;                   ///< it stalls until `wait.until`. No handler has seen its call
  bool is_set_aside = false;              ///< see debugger.cpp
  bool is_sysmon = false;                 ///< it is Go's monitor thread
  std::optional<Nanos> awaits_rewrite_since = {};  ///< see syscalls/rewrites.hpp
  bool asks_for_sender = false;                    ///< see syscalls/identity.cpp
  PendingOutput printing = {};
  pid_t local_id = 0;     ///< Its id in its own PID namespace.
  pid_t vfork_child = 0;  ///< The child that it waits for in the state `vforked`, once that is known.
};

}  // namespace hearsay::host
