#pragma once

// Runs an unmodified program, written in any language, in virtual time.
//
// In virtual time, computing takes no time; only waiting does. A thread can wait only inside a system call.
// So a seccomp filter traps every call that could block: the kernel reports the call to the supervisor, and
// suspends the thread until the supervisor responds. That gives the main invariant:
//
//     A thread is blocked exactly when it is in a trapped call.
//
// The supervisor passes a call to the kernel only when it cannot block, for example because there is input to
// read or the lock is free. So it always knows whether a node is still working. When all threads of a node
// are in trapped calls, the node is idle (it "rests"). When all nodes are idle, the clock may jump to the
// next event, such as the arrival of a message or the end of a sleep.
//
// Only one thread of a node runs at a time. It may be preempted at any trapped call, and the seed chooses
// which thread runs next. So the same seed gives the same run, even on a busy machine.
//
// A thread may block in a call that is not trapped, such as one on a System V semaphore. That breaks the
// invariant, so virtual time would be wrong for the program, and the supervisor throws `NotVirtual`.
//
// syscalls/table.cpp lists the trapped calls and their handlers.

#include <poll.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <random>
#include <vector>

#include "base/time.hpp"
#include "host/machine.hpp"
#include "host/proc.hpp"

namespace hearsay::host {

struct TrappedCall;

/// Schedules the threads of one node: a process and all its descendants.
class Supervisor {
 public:
  /// `process` must already have the seccomp filter whose listener is in `machine`. `files` are its initial
  /// descriptors. If `is_abandoned` is set, it is polled many times a second while the node runs.
  Supervisor(Machine machine, pid_t process, Files files, std::function<bool()> is_abandoned);

  /// Kills all processes of the node.
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  /// Lets the node run at `now` until it is idle or has ended. Throws `NotVirtual` or `Abandoned`.
  void run(Tick now);

  /// Returns when the node's next timeout or timer is due, or `kNever` if it waits only for input.
  Tick next() const { return next_; }

  /// Whether input, a packet or a signal has arrived since the node became idle.
  bool has_news() const;

  /// Steps the wall clock, and moves the deadlines that are wall-clock times accordingly. The node must be
  /// idle.
  void step_clock(Nanos step);

  /// Lets a debugger stop the node's threads, and returns whether any are stopped. If so, it waits at most
  /// `milliseconds` for them to continue.
  bool serve_debugger(int milliseconds);

  /// After `run` has thrown `NeverPauses` because the node never blocks, returns the thread responsible: the
  /// one that is computing, or else the one that made the most calls. Returns null if the node has no thread.
  const Thread* looping_thread() const;

  /// Fails the trapped call of `thread` with EINTR, so that a tracer can stop the thread. Afterwards, the
  /// node can only be killed.
  void release(const Thread& thread) const;

  Machine& machine() { return machine_; }
  const Machine& machine() const { return machine_; }

 private:
  /// A thread or process that has been created, but has not yet made a trapped call.
  struct PendingThread {
    Process* parent;
    pid_t parent_thread;
    bool is_process;
  };

  /// State for finding out why a running thread makes no trapped call. A timeout is one wait of
  /// `kCallTimeoutMs` for such a call.
  struct CallTimeouts {
    int in_a_row = 0;
    int asleep = 0;  ///< The timeouts in this `run` at which a thread slept in a call that is not trapped.
    Nanos computed = 0;       ///< The node's CPU time at the first of the consecutive timeouts.
    int idle = 0;             ///< The latest consecutive timeouts during which the node used no CPU time.
    Nanos last_computed = 0;  ///< The node's CPU time at the previous timeout.
  };

  /// Consecutive writes to standard output or error, with no other trapped call between them.
  struct LogBurst {
    std::uint64_t writes = 0;
    std::optional<Nanos> computed = {};  ///< The node's CPU time when the burst was first sampled.
  };

  /// The node's work in the current virtual instant, for detecting hangs. An instant is normally one `run`,
  /// but `end_instant` may extend it over several.
  struct Instant {
    std::uint64_t calls = 0;
    std::uint64_t first_byte = 0;        ///< `StreamEnd::written()` at the start of the instant.
    std::optional<Nanos> computed = {};  ///< The node's CPU time at the first sample.
    Nanos computed_in_calls = 0;         ///< The node's CPU time after 10,000 calls.
    std::optional<Nanos> computed_at_rest = {};
    /// The instant is extended at least until this virtual time.
    Nanos extended_until = 0;
  };

  // ---- Receiving and completing calls (supervisor.cpp).
  void work();
  void count_work();
  void rest();
  bool is_running(const Thread* except = nullptr) const;
  void receive_notification();
  bool handle_immediately(Thread& thread, const seccomp_notif& call);
  void handle_notification(const seccomp_notif& call);
  bool is_preempted(const Thread& thread);
  Nanos stall_before(const TrappedCall& row) const;
  void handle(Thread& thread);
  void settle(Thread& thread, const SyscallResult& answer);
  bool send(const Thread& thread, const SyscallResult& answer) const;
  void resume(Thread& thread, const SyscallResult& answer);
  bool schedule_next_thread(const Thread* not_to = nullptr);
  bool try_to_run(Thread& thread);
  std::optional<SyscallResult> end_of_wait(Thread& thread);

  // ---- Creation and exit of threads and processes (process_lifecycle.cpp).
  Thread& add_thread(pid_t id);
  void begin_program(Thread& thread);
  void await_exit(Thread& thread);
  void forget(const Thread& thread);
  void note_end(Process& process);
  void forget_ended();
  void reap_orphans();
  void wake_vforked(const Process& child);
  void notice_signals();
  ProcessStatus await_sleep(const Thread& thread) const;

  // ---- Nodes that block in untrapped calls, or never become idle (watchdog.cpp).
  void handle_call_timeout();
  bool advance_past_spinner();
  void await(const Thread& thread, const std::function<bool()>& is_done) const;
  Nanos max_idle_time() const;
  void detect_loops();
  void check_log_burst(const seccomp_data& call);
  void detect_busy_loop(const Thread& thread, const TrappedCall& row);
  void enforce_cpu_limit();
  void end_instant(std::uint64_t bytes_of_output);
  void enforce_memory_limit() const;
  void throw_if_abandoned() const;
  Nanos computed() const;

  // ---- Threads that a debugger stops (debugger.cpp).
  void set_calls_aside();
  bool reclaim_set_aside_call(const seccomp_notif& call);
  void await_debugger();

  // How long to wait for a trapped call before `handle_call_timeout` checks why none arrives.
  static constexpr int kCallTimeoutMs = 10;

  Machine machine_;
  pid_t first_process_;  // Never reaped here, since `Node` needs its exit status.
  std::function<bool()> is_abandoned_;
  // Chooses the next thread. The standard fixes its sequence, so all compilers agree.
  std::minstd_rand scheduler_random_;
  Tick next_ = 0;
  std::weak_ptr<File> output_;  // Expires when the node has closed its standard output.
  std::optional<PendingThread> pending_thread_;
  Process* last_process_ = nullptr;  // The process that ran last.
  // A thread that busy-waits for the others, and so is allowed to run concurrently with them.
  const Thread* spinner_ = nullptr;
  bool overlapped_ = false;       // Whether a call arrived while another thread was still running.
  std::uint64_t events_ = 0;      // Counts the events that may unblock a waiting call.
  std::uint64_t first_call_ = 0;  // `Machine::calls` at the start of this `run`.
  // The machine's counter of Unix socket traffic, `net::Stack::unix_socket_activity`, when the node last
  // became idle.
  std::optional<std::uint64_t> unix_socket_activity_;
  // The number of consecutive calls that needed no scheduling, such as most calls on files (see
  // `is_immediate`).
  std::uint64_t immediate_calls_ = 0;
  CallTimeouts call_timeouts_;
  Instant instant_;
  LogBurst log_burst_;
  // The calls that arrived while the supervisor waited for a debugger.
  std::vector<seccomp_notif> early_calls_;
  std::vector<pollfd> watched_;
  std::vector<Thread*> candidates_;
};

}  // namespace hearsay::host
