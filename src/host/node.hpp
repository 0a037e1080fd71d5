#pragma once

// A node of the host: a program of the user, in virtual or in real time.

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
#include "host/end.hpp"
#include "host/errors.hpp"
#include "host/traces.hpp"

namespace hearsay::host {

class Disk;
struct Machine;
class ProcessTable;
class RealTimeCalls;
class Supervisor;
class Tracer;
namespace net {
class Stack;
}

struct NodeSetup {
  Command command;
  std::string directory;  ///< belongs to the node; NODE_DIR tells the program its path
  std::string log;        ///< the file for its standard error. Both paths are canonical

  /// With this, the program runs in virtual time, and its random numbers come from here.
  std::optional<RandomKey> randomness = {};

  std::uint64_t incarnation = 0;  ///< each life of a node draws other numbers from there

  /// In virtual time, this is asked while the program works. If it returns true, the node throws Abandoned.
  std::function<bool()> is_abandoned = {};

  /// In virtual time: whether writes to standard output and error are trapped. Only then can a thread lose
  /// its turn at a write, or the node stop there. It doubles the trapped calls of most programs.
  bool traps_writes = true;

  /// With this, the program runs on that machine: its sockets and its host name are virtual. It needs
  /// `randomness`. Standard error then goes to `standard()`, too, and `log` is not used. Several nodes may
  /// share a machine, like a server and its commands.
  net::Stack* network = nullptr;
  bool is_client = false;  ///< see net::Packet::is_of_client

  /// In virtual time: any debugger of this user may attach to the program, and stop it for as long as it
  /// likes.
  bool has_debugger = false;

  /// In virtual time: whether a thread can lose its turn at a call that changes a file, or the node stop
  /// there.
  bool traps_files = false;

  /// Without a disk, the program may change the real files.
  Disk* disk = nullptr;
  bool keeps_counters = false;  ///< In virtual time, gcov adds to its real files.

  Boot boot = {};
  Duration clock_step = 0;  ///< by how much its wall clock is ahead

  /// In virtual time: the processor time after which a program that does not rest hangs.
  Duration hangs_after = 20 * kSecond;

  std::vector<std::string> absent = {};  ///< in virtual time: the paths that it cannot open
  std::vector<Stall> stalls = {};        ///< in virtual time. Their delays add up

  /// On a network: whether a line may begin a trace. With this, the host notes what each process writes.
  bool (*begins_trace)(std::string_view line) = nullptr;

  /// For the command of a request: returns `Node::machine` of the server, whose processes it may signal.
  std::function<Machine*()> find_server = {};

  /// In virtual time, the node adds its trapped calls to this count. A call before the program first rests
  /// counts four times, since a program that starts computes more between its calls.
  std::uint64_t* calls = nullptr;
};

class Node {
 public:
  explicit Node(NodeSetup setup);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Throws CannotRun if no process can be started. In virtual time, the program starts at `now`, and this
  /// does what `run` does.
  void start(Tick now = 0);

  /// Lets the program run at `now` until it rests. Throws NotVirtual, NeverPauses or Abandoned; then the node
  /// can only be killed. In real time, it moves the bytes that wait in `standard()`, and throws CannotRun
  /// for a call that was refused.
  void run(Tick now);

  /// In virtual time: when the program next has something to do; 0 if input has come, also on a socket.
  /// kNever: it waits for input, or has ended.
  Tick next() const;

  /// Its standard input and output. Input that is given before `start` waits for the program.
  StreamEnd& standard() { return standard_; }
  const StreamEnd& standard() const { return standard_; }

  /// Call this after `run`, when all lines are taken. If the program has ended, returns how. Kills a program
  /// that writes too long a line. On a network, a program that exits with 0 has ended only when its children
  /// have, too.
  std::optional<ProcessExit> ending();

  static constexpr std::size_t kMaxLine = std::size_t{16} << 20;

  /// How its processes have ended since the last call, except for children that exit with 0. A wrapper may
  /// have started the program again. In real time, these are only the crashes of children by a signal.
  std::vector<ProcessExit> take_ends();

  /// The lines of traces since the last call. See NodeSetup::begins_trace.
  std::vector<TraceLine> take_trace_lines();

  /// In virtual time: what it has called in a busy loop since the last call.
  BusyLoop take_busy_loop();

  /// In virtual time: from now on, or from its start, a tracer waits for the program to crash. That may
  /// change the order of its threads.
  void trace();

  /// Ends that. Returns the stack at the signal that ended a process, or that of the thread that `hangs`.
  /// Empty if there is none.
  std::vector<Frame> take_stack(bool hangs);

  /// In virtual time: returns the stacks of all threads or goroutines of the resting program. The node can
  /// then only be killed.
  Stacks dump_stacks(Tick now);

  /// Kills the program at once, with all its processes. Drops what waits in `standard()`.
  void kill();

  /// Sends SIGTERM to all its processes. In virtual time, it sees that in the next `run`. A server has then
  /// ended only when all its processes have. In a container, only the first process gets its stop signal.
  void terminate();

  /// In virtual time: the state of its processes. Null if it is not running.
  Machine* machine() const;

  /// In virtual time: moves its wall clock. Other clocks and timers go on.
  void step_clock(Duration step);

  /// Replaces the stalls of NodeSetup.
  void set_stalls(std::vector<Stall> stalls);

  /// In virtual time: lets the running program stop for good, in the middle of its work. It stops after the
  /// first write to standard output for which `stops` returns true.
  void stop_after(std::function<bool(std::string_view bytes)> stops);

  /// The same before a call that sends on a socket or changes a file.
  void stop_before(std::function<bool(bool changes_file)> stops);
  bool has_stopped() const;

  /// In real time. In virtual time, a node is paused as long as nobody runs it.
  void pause() const;
  void resume() const;

  bool runs() const { return process_ > 0; }
  pid_t process() const { return process_; }

  /// The process that does the work, and not a wrapper: the first with a socket, or else the youngest.
  pid_t main_process() const;

  /// A debugger can attach only while the node runs, or while this is called again and again.
  void serve_debugger();

  /// The processor time of the program and of its child processes that have ended.
  Duration work() const;

  /// In virtual time: what all its processes use now.
  struct Usage {
    std::uint64_t sockets = 0;
    std::uint64_t files = 0;  ///< other descriptors
    std::uint64_t threads = 0;
    std::uint64_t memory = 0;
  };
  Usage usage() const;

  /// False if it has surely created no file since the last call.
  bool may_have_new_files();

  /// A port that the program listens on; 0: none.
  int port() const;

  /// The line of its log that may say why it ended; empty: there is none.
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
  std::optional<Launch> begun_;  // how that process began its latest program, while a shortcut is sought
  bool is_terminated_ = false;
  std::unique_ptr<Supervisor> supervisor_;
  std::unique_ptr<RealTimeCalls> real_calls_;  // in real time
  bool is_traced_ = false;
  std::unique_ptr<Tracer> tracer_;
  std::vector<Frame> stack_;
};

}  // namespace hearsay::host
