#pragma once

// The host's public interface. A `Node` runs one of the user's programs, in virtual or in real time.

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/process_exit.hpp"
#include "base/random.hpp"
#include "base/stall.hpp"
#include "base/time.hpp"
#include "host/boot.hpp"
#include "host/busy_loop.hpp"
#include "host/command.hpp"
#include "host/errors.hpp"
#include "host/stream_end.hpp"
#include "host/traces.hpp"

namespace hearsay::host {

class Disk;
class DiskFaults;
struct Machine;
class ProcessTable;
class RealTimeCalls;
class Supervisor;
class Tracer;
namespace net {
class Stack;
}

/// The configuration of a `Node`.
struct NodeSetup {
  Command command;
  /// The node's own directory, as a canonical path. The program finds it in NODE_DIR.
  std::string directory;
  std::string log;  ///< The canonical path of the file for its standard error.

  /// If set, the program runs in virtual time, and its random numbers are derived from this key.
  std::optional<RandomKey> randomness = {};

  /// Counts the node's starts, so that each one gets different random numbers.
  std::uint64_t incarnation = 0;

  /// In virtual time, this is polled while the program runs. If it returns true, the node throws `Abandoned`.
  std::function<bool()> is_abandoned = {};

  /// In virtual time: whether Hearsay intercepts ("traps") writes to standard output and error. Only then can
  /// a thread be preempted at such a write, or `Node::stop_after` freeze the node there. It doubles the
  /// trapped system calls of most programs.
  bool traps_writes = true;

  /// If set, the program's sockets and host name are those of this virtual network stack. It requires
  /// `randomness`. Standard error then goes to `Node::standard()`, too, and `log` is unused. Several `Node`
  /// objects may share a stack, such as a server and its client commands: the short-lived programs that
  /// Hearsay runs to query it.
  net::Stack* network = nullptr;
  bool is_client = false;  ///< Whether the program is a client command, and not a server.

  /// In virtual time: whether any debugger of this user may attach to the program, and stop it indefinitely.
  bool has_debugger = false;

  /// In virtual time: whether a thread can be preempted at a call that changes a file, or `Node::stop_before`
  /// can freeze the node there.
  bool traps_files = false;

  /// The node's disk. If null, the program may change the user's real files.
  Disk* disk = nullptr;
  bool keeps_counters = false;  ///< In virtual time: whether gcov may update its real .gcda files.

  Boot boot = {};
  Duration clock_step = 0;  ///< How far the node's wall clock is ahead.

  /// In virtual time: how much CPU time the program may use without blocking before it counts as hung.
  Duration hangs_after = 20 * kSecond;

  std::vector<std::string> absent = {};  ///< In virtual time: the paths for which `open` fails with ENOENT.
  /// In virtual time: the active `stall` faults, which delay random system calls. Their delays add up.
  std::vector<Stall> stalls = {};

  /// On a virtual network: returns whether a line of output may begin a stack trace or a similar report. If
  /// set, the host records the output of each process separately.
  bool (*begins_trace)(std::string_view line) = nullptr;

  /// For a client command: returns the `Node::machine` of the server, whose processes the command may signal.
  std::function<Machine*()> find_server = {};

  /// In virtual time: a counter to which the node adds its trapped calls, as a measure of work. A call during
  /// startup, before the program first becomes idle, counts four times, since a starting program computes
  /// more between calls.
  std::uint64_t* calls = nullptr;

  DiskFaults* disk_faults = nullptr;  ///< For a server: the faults of its disk, which must outlive it.

  /// For a client command: whether it makes a write that faults may hit. See `net::Socket::expose_as_writer`.
  bool is_exposed_writer = false;
};

/// One program with all its child processes. It can be started again after it was killed or has ended.
class Node {
 public:
  explicit Node(NodeSetup setup);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Starts the program, and throws `CannotRun` if no process can be started. In virtual time, it starts at
  /// `now` and runs until it is idle, as in `run`.
  void start(Tick now = 0);

  /// In virtual time, lets the program run at `now` until all its threads are blocked. May throw
  /// `NotVirtual`, `NeverPauses` or `Abandoned`, after which the node can only be killed.
  ///
  /// In real time, transfers the pending bytes of `standard()`, and throws `CannotRun` if a system call was
  /// refused.
  void run(Tick now);

  /// In virtual time: returns when the program next needs to run. Returns 0 if input has arrived, even on a
  /// socket. Returns `kNever` if it waits only for input, or has ended.
  Tick next() const;

  /// The program's standard input and output. Input that is queued before `start` is kept for the program.
  StreamEnd& standard() { return standard_; }
  const StreamEnd& standard() const { return standard_; }

  /// Returns how the program ended, or nothing if it still runs. Call this after `run`, once all complete
  /// lines of output are taken. It kills a program whose line exceeds `kMaxLine`. On a virtual network, a
  /// program that exits with 0 has ended only when its children have, too.
  std::optional<ProcessExit> ending();

  static constexpr std::size_t kMaxLine = std::size_t{16} << 20;

  /// Returns the exits of the node's processes since the last call, except for children that exit with 0. The
  /// node may still be running, since a wrapper may have restarted the program. In real time, it returns only
  /// children that crashed with a signal.
  std::vector<ProcessExit> take_ends();

  /// Returns the lines of stack traces and similar reports that the program has printed since the last call.
  /// `NodeSetup::begins_trace` decides where a report begins.
  std::vector<TraceLine> take_trace_lines();

  /// In virtual time: returns the system calls that the program has made in a busy loop since the last call.
  BusyLoop take_busy_loop();

  /// In virtual time: attaches a `Tracer`, now or when the program starts, to capture the stack of a crash.
  /// Tracing may change the order in which threads run.
  void trace();

  /// Ends the tracing, and returns the stack at the signal that killed a process. With `hangs`, it returns
  /// the stack of the looping thread instead. The result is empty if there is no such stack.
  std::vector<Frame> take_stack(bool hangs);

  /// In virtual time: returns the stacks of all threads or goroutines of the idle program. Afterwards, the
  /// node can only be killed.
  Stacks dump_stacks(Tick now);

  /// Kills all processes of the node immediately, and discards the pending bytes of `standard()`.
  void kill();

  /// Sends SIGTERM to all processes of the node. In virtual time, they see it in the next `run`. A server
  /// then counts as ended only when all its processes have. In a container, only the first process is
  /// signalled, with `Container::stop_signal`.
  void terminate();

  /// In virtual time: returns the state of the node's processes, or null if it is not running.
  Machine* machine() const;

  /// In virtual time: steps the node's wall clock. The monotonic clocks and their timers are unaffected.
  void step_clock(Duration step);

  /// Replaces `NodeSetup::stalls`.
  void set_stalls(std::vector<Stall> stalls);

  /// Ends the delays of system calls, unless a `stall` or `disk` fault is still active. Call this when one
  /// ends.
  void end_delays_of_calls();

  /// In virtual time: freezes the running program permanently, in the middle of its work. It freezes after
  /// the first write to standard output for which `stops` returns true.
  void stop_after(std::function<bool(std::string_view bytes)> stops);

  /// Like `stop_after`, but freezes before the first send on a socket, or change of a file, for which `stops`
  /// returns true.
  void stop_before(std::function<bool(bool changes_file)> stops);
  bool has_stopped() const;

  /// Pauses or resumes the node in real time. In virtual time, the caller pauses a node by not calling `run`.
  void pause() const;
  void resume() const;

  bool runs() const { return process_ > 0; }
  pid_t process() const { return process_; }

  /// Returns the process that does the work, as opposed to a wrapper: the first one with a socket, or else
  /// the youngest.
  pid_t main_process() const;

  /// Lets a debugger attach to an idle node. Call this repeatedly, since attaching works only during this
  /// call or during `run`.
  void serve_debugger();

  /// Returns the CPU time of the program, including its children that have ended.
  Duration work() const;

  /// In virtual time: the resources that all processes of the node currently use.
  struct Usage {
    std::uint64_t sockets = 0;
    std::uint64_t files = 0;  ///< The descriptors that are not sockets.
    std::uint64_t threads = 0;
    std::uint64_t memory = 0;
  };
  Usage usage() const;

  /// Returns false if the program has certainly created no file since the last call.
  bool may_have_new_files();

  /// Returns a real TCP port on which the program listens, or 0 if there is none.
  int port() const;

  /// Returns the log line that most likely explains why the program ended, or an empty string.
  std::string last_words() const;

 private:
  bool has_touched_disk() const;
  void launch(Tick now);
  void find_shortcut(Tick now);
  void signal(int number) const;
  bool server_has_ended() const;
  ProcessExit reap();

  NodeSetup setup_;
  StreamEnd standard_;
  pid_t process_ = 0;
  std::shared_ptr<ProcessTable> process_table_;  // Must exist until `process_` is reaped.
  // How `process_` executed its latest program. Recorded only for `find_shortcut`.
  std::optional<Launch> begun_;
  bool is_terminated_ = false;
  std::unique_ptr<Supervisor> supervisor_;
  std::unique_ptr<RealTimeCalls> real_calls_;  // Set only in real time.
  bool is_traced_ = false;
  std::unique_ptr<Tracer> tracer_;
  std::vector<Frame> stack_;
};

}  // namespace hearsay::host
