#pragma once

// The state of the simulated machine that a node sees: its processes, threads, timers and clock. The handlers
// in syscalls/ change this state, and the `Supervisor` decides which thread runs next.

#include <sys/resource.h>
#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/process_exit.hpp"
#include "base/random.hpp"
#include "base/stall.hpp"
#include "host/boot.hpp"
#include "host/busy_loop.hpp"
#include "host/descriptor.hpp"
#include "host/fence.hpp"
#include "host/process.hpp"
#include "host/stream_end.hpp"
#include "host/thread.hpp"
#include "host/traces.hpp"

namespace hearsay::host {

class Disk;
class DiskFaults;
class ProcessTable;
namespace net {
class Stack;
}

/// An alarm, a POSIX timer or a timerfd.
struct Timer {
  const Process* process = nullptr;  ///< The process that gets the signal. Null for a timerfd.
  int id = 0;                        ///< The id of a POSIX timer, or 0 for the process's alarm.
  std::weak_ptr<File> file = {};     ///< Set only for a timerfd.
  /// The next expiry, or `kForever` if the timer is disarmed. `every` is its period, or 0.
  Nanos at = kForever;
  Nanos every = 0;
  bool shows_date = false;
  bool is_set_to_date = false;  ///< If so, a step of the wall clock moves `at`.
  bool cancels = false;         ///< Whether a clock step cancels it (TFD_TIMER_CANCEL_ON_SET).
  int signal = 0;               ///< The signal to send, or 0 for none.
  pid_t thread = 0;             ///< The thread that gets the signal, or 0 for any.
  std::uint64_t value = 0;      ///< The `sigval` that is sent with the signal.
  bool is_queued = false;       ///< Whether its last signal may still be pending.
  int overruns = 0;
};

/// A byte range of a file that counts as synced once the kernel has finished the current write.
struct PendingSync {
  std::filesystem::path place;
  off_t from;
  off_t to;
};

/// A file that a server has truncated in order to rewrite it. Commands that query the server wait until the
/// rewrite has ended, so that they do not read half a file. See syscalls/rewrites.hpp.
struct Truncation {
  Nanos at;
  off_t final_size;  ///< The rewrite has ended once the file has this size.
};

/// A change of a path that the kernel is about to make. The file's virtual timestamps are updated afterwards.
struct ChangedPath {
  std::filesystem::path place;
  Change change;
  Nanos date;
  bool existed;
  bool is_new;  ///< Whether the call creates the file, if it succeeds.
  bool is_resized;
  /// The timestamps to set, in the format of `utimensat`.
  std::array<timespec, 2> times = {{{0, UTIME_OMIT}, {0, UTIME_OMIT}}};
};

/// A process whose limit on file sizes is lowered for one write. See syscalls/disk_faults.cpp.
struct ShortWrite {
  pid_t process;
  rlimit usual_limit;
};

struct Machine {
  StreamEnd& standard;  ///< The node's standard input and output.
  Descriptor listener;  ///< The seccomp listener, which reports trapped calls.
  RandomKey randomness;

  /// Whether the kernel defers signals until Hearsay has completed a trapped call, as it can since Linux
  /// 5.19. If not, a signal interrupts the call.
  bool defers_signals = true;

  net::Stack* network = nullptr;  ///< The machine's virtual network stack, or null if it has none.
  bool is_client = false;
  bool has_debugger = false;
  Disk* disk = nullptr;
  Nanos date_of_boot = kDateOfBoot;  ///< The offset of the wall clock from `now`. A clock step changes it.
  std::string directory = {};        ///< The node's directory.
  /// How much CPU time the program may use without blocking before it counts as hung.
  Nanos hangs_after = 20 * kNanosInSecond;
  std::vector<std::string> absent = {};  ///< The paths for which `open` fails with ENOENT.
  /// Set if a virtual socket has had an event since the node became idle.
  std::shared_ptr<bool> has_news = std::make_shared<bool>();

  // The next six fields are copies of those in `NodeSetup`.
  DiskFaults* disk_faults = nullptr;
  bool is_exposed_writer = false;
  std::vector<Stall> stalls = {};
  Boot boot = {};
  bool traps_files = false;
  bool keeps_counters = false;

  /// False in real time, where only a few system calls are intercepted. See real_time_calls.hpp.
  bool is_virtual = true;

  bool has_new_signals = false;  ///< Whether a signal was sent since the supervisor last checked the threads.
  bool has_had_signals = false;

  std::shared_ptr<const Container> container = {};
  ProcessTable* process_table = nullptr;  ///< Null if the node shares Hearsay's PID namespace.
  /// Set if this program is a client command, which Hearsay runs to query a server. Returns that server's
  /// `Machine`.
  std::function<Machine*()> find_server = {};

  /// If set, it is called for each process that has executed a program, before that program can change
  /// anything.
  std::function<void(pid_t)> on_program = {};

  std::vector<std::unique_ptr<Process>> processes = {};
  std::vector<std::unique_ptr<Thread>> threads = {};  ///< In the order of their first trapped calls.
  std::vector<pid_t> ended = {};                      ///< The ended processes that are still zombies.
  std::size_t ended_count = 0;                        ///< The number of processes that have ever ended.
  std::vector<Timer> timers = {};

  /// The process exits since the last `Node::take_ends`. A child that exits with 0 is not recorded.
  std::vector<ProcessExit> ends = {};
  Traces traces = {};
  BusyLoop busy_loop = {};

  /// The Unix sockets that the node has bound: their abstract names, or the identities of their files.
  std::set<std::string> own_sockets = {};

  /// The monotonic clock. Each clock read or poll takes a little virtual time, which moves it ahead of
  /// `began`.
  Nanos now = 0;
  Nanos began = 0;                 ///< The value of `now` at the start of the latest `Supervisor::run`.
  std::optional<Nanos> born = {};  ///< The time of the program's first trapped call.
  /// The number of intercepted system calls so far. It excludes those that the supervisor completes without
  /// scheduling, such as most calls on files (see `is_immediate`).
  std::uint64_t calls = 0;
  /// The value of `calls` at the last `io_uring_setup`, or 0 if there was none.
  std::uint64_t refused_io_uring = 0;

  /// If set, the node stops permanently after a write to standard output for which this returns true.
  std::function<bool(std::string_view bytes)> stops_after = {};
  /// If set, the node stops permanently before a send on a socket, or a change of a file, for which this
  /// returns true.
  std::function<bool(bool changes_file)> stops_before = {};
  bool has_stopped = false;

  bool has_opened_assertions = false;
  /// Whether a file may have been created since the last `Node::may_have_new_files`.
  bool creates_files = false;
  /// Whether a blocked write has made partial progress, which may unblock a reader.
  bool has_written = false;
  /// How often the file to which the program writes its assertions was renamed, so that a new process would
  /// not truncate it.
  int moved_assertions = 0;

  /// The syncs and path changes of the system call that the kernel is currently executing. They are processed
  /// at the next intercepted call, since only then is the result visible.
  std::vector<PendingSync> syncs = {};
  std::vector<ChangedPath> changed_paths = {};
  std::optional<ShortWrite> short_write = {};
  std::string bound = {};  ///< The path to which the kernel's current call binds a Unix socket, or empty.

  /// The recent truncations, by canonical path.
  std::map<std::filesystem::path, Truncation> truncations = {};

  /// Files in transit over a Unix socket (SCM_RIGHTS), and a process that may just have received some of
  /// them.
  std::vector<std::shared_ptr<File>> passed = {};
  Process* receives = nullptr;

  /// The virtual sockets that have an owner for SIGIO (F_SETOWN).
  std::vector<std::weak_ptr<File>> owned = {};

  bool is_server() const { return network != nullptr && !is_client; }

  /// If this program is a client command, which Hearsay runs to query a server, returns the machine of that
  /// running server. Otherwise returns null.
  Machine* server() const { return find_server ? find_server() : nullptr; }

  Nanos date() const { return now + date_of_boot; }

  /// Converts an absolute `time` to the scale of `now`. `is_date` says whether `time` is on the wall clock.
  Nanos instant_of(const timespec& time, bool is_date) const {
    return is_date && nanos(time) != kForever ? nanos(time) - date_of_boot : nanos(time);
  }

  void signalled() { has_new_signals = has_had_signals = true; }
};

}  // namespace hearsay::host
