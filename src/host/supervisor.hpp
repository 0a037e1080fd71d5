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
// A trapped call ends in one of three ways. The kernel executes it. Or we make up its result, such as a
// timeout or the virtual time. Or its program is killed.
//
// Only one thread of a node runs at a time. The threads that can run take turns in a fixed order. So the same
// seed gives the same run, even on a busy machine.
//
// A thread may wait in a call that is not trapped, such as for a lock on a file. That breaks the law: the
// thread sleeps although we trapped no call of it. Then virtual time is wrong for this program, and we throw
// NotVirtual.
//
// `trapped_calls.cpp` has the table of all trapped calls, and how each is handled.

#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "base/time.hpp"
#include "host/program.hpp"
#include "host/thread.hpp"

namespace hearsay::host {

/// Runs one node: a process, and all that it starts.
class Supervisor {
 public:
  /// The calls of `process` are trapped already, and `listener` reports them. `read_output` must read what
  /// the node wrote, so that the node can write more.
  Supervisor(pid_t process, int listener, const Key& chance, std::function<void()> read_output);
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  /// Lets the node run at `now`, until it rests or has ended. Throws NotVirtual.
  void run(Tick now);

  /// When the node next has something to do without input. kNever: it waits for input only.
  Tick next() const;

  /// Whether the node has one process left, and others have ended.
  bool is_left_by_others() const { return programs_.size() == 1 && !ended_.empty(); }

  /// The system calls that are to be trapped.
  static std::vector<int> trapped_calls();

 private:
  struct TrappedCall {
    int number;
    Answer (Supervisor::*treat)(Thread& thread);
  };
  static const std::vector<TrappedCall>& table();

  static constexpr int kSignals = -1;
  /// An alarm clock that a program set.
  struct Timer {
    pid_t program;
    int name;  // its file number in the program; kSignals: it sends a signal
    int file;  // our descriptor for the same file
    Nanos at;
    Nanos every;
  };

  // ---- Threads take turns (supervisor.cpp).

  bool is_running() const;
  void hear_call();
  void hear(const seccomp_notif& call);
  Thread& add_thread(pid_t id);
  void mind_loops();
  Nanos computed() const;
  void add_program(pid_t id);
  void treat(Thread& thread);
  void settle(Thread& thread, const Answer& answer);
  void send(Thread& thread, const Answer& answer);
  void queue(Thread& thread, const Answer& answer);
  void queue_unseen(Thread& thread, bool first);
  void give_turn();
  void end_waits();
  Answer time_over(Thread& thread);
  void fire(Timer& timer);
  void forget_timers();
  bool look_again();
  void find_interrupted();
  void bear_silence();
  void forget(Thread& thread);
  void forget_ended();
  bool wake_replaced(const Program& program);

  // ---- What becomes of calls (trapped_calls.cpp).

  Answer pass(Thread& thread);
  Answer show_one_processor(Thread& thread);
  Answer begin_thread(Thread& thread);
  Answer change_program(Thread& thread);
  Answer end(Thread& thread);
  Answer send_signal(Thread& thread);
  Answer note_handler(Thread& thread);
  Answer wait_for_child(Thread& thread);
  Answer tell_clock(Thread& thread);
  Answer tell_day(Thread& thread);
  Answer tell_seconds(Thread& thread);
  Answer seconds(const Thread& thread) const;
  Answer sleep(Thread& thread);
  Answer sleep_on_clock(Thread& thread);
  Answer sleep_until(Thread& thread, Nanos until);
  Answer yield(Thread& thread);
  Answer draw(Thread& thread);
  Answer draw_into(Thread& thread, std::uint64_t address, std::uint64_t size);
  Answer wait_for_word(Thread& thread);
  Answer wait_for_signal(Thread& thread);
  Answer set_alarm(Thread& thread);
  Answer set_interval(Thread& thread);
  Answer set_timer_file(Thread& thread);
  Answer refuse(Thread& thread);
  Answer take_any_port(Thread& thread);
  Answer reach_outside(Thread& thread);
  Answer wait_for_files(Thread& thread);
  Answer look(Thread& thread, Nanos takes, const Answer& answer);
  Answer set_timer(const Timer& timer);

  // ---- Whether calls that wait can go on (trapped_calls.cpp).

  bool ends_by_signal(const Thread& thread) const;
  Answer let_go(const Thread& thread, Nanos until) const;
  bool can_go_on(const Thread& thread) const;
  bool has_child_that_ended(const Thread& thread) const;

  int listener_;
  Key chance_;
  std::function<void()> read_output_;
  Nanos now_ = 0;
  Nanos began_ = 0;               // when `run` was last called
  std::uint64_t calls_ = 0;       // how many trapped calls were reported
  std::uint64_t first_call_ = 0;  // the first call of this `run`
  Nanos computed_in_calls_ = 0;   // CPU time after the first 10,000 of them
  std::vector<std::unique_ptr<Program>> programs_;
  std::vector<pid_t> ended_;                      // ended processes
  std::vector<std::unique_ptr<Thread>> threads_;  // in the order of their first calls
  std::deque<Thread*> queue_;                     // threads that can run
  std::vector<Timer> timers_;
  std::set<pid_t> repeating_;          // programs after whose signal handlers the kernel repeats calls
  std::set<std::string> own_sockets_;  // local addresses that the node bound
  int expected_ = 1;                   // threads that were started and have made no trapped call yet
  bool signalled_ = false;             // a signal may have ended a trapped call
  int silence_ = 0;                    // how often we waited in vain for a call since the last one
  Nanos computed_ = 0;                 // CPU time of the node's programs when the silence began
  std::size_t last_look_ = 0;          // the thread that `look_again` last let go on
};

}  // namespace hearsay::host
