#pragma once

// The state of a node's thread, and the results with which a handler completes or blocks a trapped system
// call.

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

/// What a blocked call waits for. The supervisor calls these callbacks only when it can respond to the call
/// immediately, so they may perform its side effects.
struct SyscallWait {
  /// The deadline, or `kForever` if the call has no timeout.
  Nanos until = kForever;

  /// Returns the call's result if the awaited event has happened, and otherwise nothing. If null, only the
  /// deadline, a signal or another call's handler ends the wait.
  std::optional<SyscallResult> (*attempt)(Syscall& call) = nullptr;

  /// Returns the call's result at the deadline. If null, the call returns 0.
  SyscallResult (*on_timeout)(Syscall& call) = nullptr;

  /// Returns the call's result when a signal handler must run, or nothing to keep waiting. If null, the call
  /// is passed to the kernel, which sees the signal immediately, and fails or restarts the call by its own
  /// rules.
  std::optional<SyscallResult> (*on_signal)(Syscall& call) = nullptr;

  std::uint64_t futex = 0;    ///< The address of the awaited futex, or 0.
  bool ends_at_date = false;  ///< Whether the deadline is a wall-clock time, which a clock step moves.
  bool reads_input = false;   ///< Whether the call reads standard input directly, bypassing the pipe.
  bool is_parked = false;     ///< Whether this is how a runtime parks a thread that has no work.
  /// The deadline that the thread asked for, if Hearsay has made `until` later. It does that to Go's monitor
  /// thread, to save wake-ups.
  Nanos requested_until = kForever;
};

struct SyscallResult {
  enum class Kind {
    go_on,     ///< The kernel executes the call.
    give,      ///< The call returns `result`, and the kernel never executes it.
    yield,     ///< Like `give`, but other threads run first.
    wait,      ///< The call stays blocked, as `waits` describes.
    fork,      ///< Like `go_on`, and the call creates a thread or a process.
    exit,      ///< Like `go_on`, and the call ends the thread.
    exit_all,  ///< Like `go_on`, and the call ends the whole process.
  } kind = Kind::go_on;
  /// The return value, or a negative errno. For `Kind::fork`, the flags of `clone`.
  std::int64_t result = 0;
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
    unhandled,  ///< Preempted at a call, before any handler has seen it.
    waiting,    ///< Blocked, as `wait` describes.
    ready,      ///< Its call returns `result` when it is next scheduled.
    vforked,    ///< Suspended until its `vfork` child executes a program or ends.
  } state = State::running;
  seccomp_notif call = {};  ///< The thread's latest trapped call.
  SyscallWait wait = {};
  std::int64_t result = 0;
  std::uint64_t waits_since = 0;  ///< `Machine::calls` when it blocked, which orders the waiters.
  Nanos blocked_at = 0;           ///< When it last began a wait in which it was not parked.
  /// The supervisor's count of events that may unblock a call, when `wait.attempt` last failed. It retries
  /// only once that count has grown.
  std::uint64_t attempted = 0;
  std::uint64_t moved = 0;        ///< The bytes or messages that the current call has transferred so far.
  std::uint64_t calls = 0;        ///< The number of its trapped calls in the current virtual instant.
  int polls = 0;                  ///< How often it was put to sleep for polling since it last really blocked.
  int polls_at_wait = 0;          ///< The value of `polls` when the thread last began to wait.
  int busy_waits = 0;             ///< The number of consecutive waits that were caused only by polling.
  std::uint64_t clock_reads = 0;  ///< The consecutive clock reads, up to and including the current call.
  std::uint64_t earlier_clock_reads = 0;  ///< The value of `clock_reads` before the current call.
  bool has_signal = false;                ///< Whether a signal handler will run when its call ends.
  /// Whether the fault `stall` or `disk` delays the thread's call until `wait.until`, before any handler sees
  /// it.
  bool is_stalled = false;
  int disk_error = 0;         ///< The errno with which the fault `disk` will fail the current call, or 0.
  bool is_set_aside = false;  ///< Whether a debugger has interrupted its call. See debugger.cpp.
  bool is_sysmon = false;     ///< Whether it is Go's monitor thread.
  /// When the thread began to wait to open a file that the node's server is rewriting. See
  /// syscalls/rewrites.hpp.
  std::optional<Nanos> awaits_rewrite_since = {};
  /// Whether Hearsay has just sent it one of the C library's internal signals. The handler compares the
  /// sender with `getpid()`, so the next `getpid` must return Hearsay's id.
  bool asks_for_sender = false;
  PendingOutput printing = {};
  pid_t local_id = 0;     ///< The thread's id in the node's PID namespace.
  pid_t vfork_child = 0;  ///< In the state `vforked`: the child that it waits for, or 0 if not yet known.
};

}  // namespace hearsay::host
