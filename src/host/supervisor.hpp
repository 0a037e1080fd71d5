#pragma once

// Virtual time for a program that knows nothing of it: the user's own, in any language, unchanged.
//
// In virtual time, computing takes no time; only waiting does. A thread can wait only inside a system call.
// So the kernel traps every call that could wait: it reports the call to us, and the thread stops until we
// answer. That gives this law:
//
//     A thread is blocked exactly when its call is trapped here.
//
// We let a call go on only when it cannot block: there is input to read, or the lock is free. So we always
// know whether a node still works. When the calls of all its threads are trapped, the node rests. When all
// nodes rest, the clock may jump to the next event: a message arrives, or a thread's sleep ends.
//
// Only one thread of a node runs at a time. It may lose its turn at any trapped call, and the seed chooses
// which thread goes next. So the same seed gives the same run, even on a busy machine.
//
// A thread may wait in a call that is not trapped, such as for a semaphore of System V. That breaks the law:
// the thread sleeps although we trapped no call of it. Then virtual time is wrong for this program, and we
// throw NotVirtual.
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

/// Runs one node: a process, and all that it starts.
class Supervisor {
 public:
  /// The calls of `process` are trapped already, and the machine's listener reports them. `files` are those
  /// of the process. While the node works, `is_abandoned` is asked many times a second, if it is set.
  Supervisor(Machine machine, pid_t process, Files files, std::function<bool()> is_abandoned);

  /// Kills all processes of the node.
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  /// Lets the node run at `now`, until it rests or has ended. Throws NotVirtual or Abandoned.
  void run(Tick now);

  /// When the node next has something to do without input. kNever: it waits for input only.
  Tick next() const { return next_; }

  /// Whether input, a packet or a signal has come since the node rested.
  bool has_news() const;

  /// Moves the wall clock, and with it the ends of waits for a date. The node must rest.
  void step_clock(Nanos step);

  /// Lets a debugger stop the node's threads. Returns whether it has stopped some; then waits at most so long
  /// for them.
  bool serve_debugger(int milliseconds);

  /// Call this after NeverPauses. The thread that computes, or else the one that made most calls; null if the
  /// node has no thread.
  const Thread* looping_thread() const;

  /// Ends the call of a thread if it is trapped, so that a tracer can stop the thread. The node can then only
  /// be killed.
  void release(const Thread& thread) const;

  Machine& machine() { return machine_; }
  const Machine& machine() const { return machine_; }

 private:
  /// A thread that was started, and has made no trapped call yet.
  struct Birth {
    Process* parent;
    pid_t parent_thread;
    bool is_process;
  };

  /// What happened while no call came. Each count is of waits of kCallTimeoutMs.
  struct Silence {
    int in_a_row = 0;
    int asleep = 0;           ///< in this `run`, with a thread asleep in a call that is not trapped
    Nanos computed = 0;       ///< the node's processor time when the row began
    int idle = 0;             ///< The latest waits in a row during which the node used no processor time.
    Nanos last_computed = 0;  ///< The node's processor time after the previous wait.
  };

  /// Consecutive writes to standard output or error, with no other trapped call between them.
  struct LogBurst {
    std::uint64_t writes = 0;
    std::optional<Nanos> computed = {};  ///< The node's processor time when the burst was first sampled.
  };

  /// What the node has done in this `run`, and in earlier ones if it crawls: see `end_instant`.
  struct Instant {
    std::uint64_t calls = 0;
    std::uint64_t first_byte = 0;        ///< of its output
    std::optional<Nanos> computed = {};  ///< its processor time when we first looked
    Nanos computed_in_calls = 0;         ///< the same after 10,000 calls
    std::optional<Nanos> computed_at_rest = {};
    Nanos crawls_until = 0;
  };

  // ---- Calls come and end (supervisor.cpp).
  void work();
  void count_work();
  void rest();
  bool is_running(const Thread* except = nullptr) const;
  void receive_notification();
  bool handle_immediately(Thread& thread, const seccomp_notif& call);
  void handle_notification(const seccomp_notif& call);
  bool loses_turn(const Thread& thread);
  Nanos stall_before(const TrappedCall& row) const;
  void handle(Thread& thread);
  void settle(Thread& thread, const SyscallResult& answer);
  bool send(const Thread& thread, const SyscallResult& answer) const;
  void resume(Thread& thread, const SyscallResult& answer);
  bool give_turn(const Thread* not_to = nullptr);
  bool try_turn(Thread& thread);
  std::optional<SyscallResult> end_of_wait(Thread& thread);

  // ---- Threads and processes come and go (process_lifecycle.cpp).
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

  // ---- A node breaks the law, or never rests (watchdog.cpp).
  void bear_silence();
  bool lets_time_pass();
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

  // ---- A debugger stops threads (debugger.cpp).
  void set_calls_aside();
  bool takes_back(const seccomp_notif& call);
  void await_debugger();

  static constexpr int kCallTimeoutMs = 10;  // milliseconds to wait for a call before we look why none comes

  Machine machine_;
  pid_t first_process_;  // the node needs its status
  std::function<bool()> is_abandoned_;
  std::minstd_rand turns_;  // the standard defines its numbers, so all compilers agree
  Tick next_ = 0;
  std::weak_ptr<File> output_;  // expires when the node has closed its standard output
  std::optional<Birth> birth_;
  Process* last_process_ = nullptr;           // that ran
  const Thread* spinner_ = nullptr;           // it runs beside the others, since it waits for them in a loop
  bool overlapped_ = false;                   // a call came while another thread still ran
  std::uint64_t events_ = 0;                  // counts whatever may end a wait
  std::uint64_t first_call_ = 0;              // of this `run`
  std::optional<std::uint64_t> hidden_work_;  // of the network, when the node last rested
  std::uint64_t immediate_calls_ = 0;         // in a row
  Silence silence_;
  Instant instant_;
  LogBurst log_burst_;
  std::vector<seccomp_notif> early_calls_;  // that came while we waited for a debugger
  std::vector<pollfd> watched_;
  std::vector<Thread*> candidates_;
};

}  // namespace hearsay::host
