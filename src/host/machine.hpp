#pragma once

// The machine that a node believes it runs on: its processes, threads, timers and clock. The handlers in
// syscalls/ work on it, and the supervisor decides which thread goes next.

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
#include "host/end.hpp"
#include "host/fence.hpp"
#include "host/process.hpp"
#include "host/thread.hpp"
#include "host/traces.hpp"

namespace hearsay::host {

class Disk;
class ProcessTable;
namespace net {
class Stack;
}

/// An alarm, a POSIX timer or a timerfd.
struct Timer {
  const Process* process = nullptr;  ///< gets its signal; null for a timerfd
  int id = 0;                        ///< of a POSIX timer; 0: the alarm
  std::weak_ptr<File> file = {};     ///< of a timerfd
  Nanos at = kForever;
  Nanos every = 0;
  bool shows_date = false;
  bool is_set_to_date = false;  ///< so a step of the wall clock moves it
  bool cancels = false;         ///< such a step cancels it: TFD_TIMER_CANCEL_ON_SET
  int signal = 0;               ///< 0: it sends none
  pid_t thread = 0;             ///< that gets the signal; 0: any
  std::uint64_t value = 0;      ///< that comes with the signal
  bool is_queued = false;       ///< its last signal may still be pending
  int overruns = 0;
};

struct PendingSync {
  std::filesystem::path place;
  off_t from;
  off_t to;
};

/// See syscalls/rewrites.hpp.
struct Truncation {
  Nanos at;
  off_t final_size;  ///< The rewrite has ended once the file has this size.
};

struct ChangedPath {
  std::filesystem::path place;
  Change change;
  Nanos date;
  bool existed;
  bool is_new;  ///< If a file has the place afterwards, the call has made it.
  bool is_resized;
  std::array<timespec, 2> times = {{{0, UTIME_OMIT}, {0, UTIME_OMIT}}};  ///< as utimensat takes them
};

struct Machine {
  StreamEnd& standard;  ///< the node's standard input and output
  Descriptor listener;  ///< reports the trapped calls
  RandomKey randomness;

  /// Whether signals wait until we end a trapped call (Linux 5.19). If not, they end it by themselves.
  bool holds_signals = true;

  net::Stack* network = nullptr;  ///< see NodeSetup
  bool is_client = false;
  bool has_debugger = false;
  Disk* disk = nullptr;
  Nanos date_of_boot = kDateOfBoot;                           ///< a step of the wall clock moves it
  std::string directory = {};                                 ///< of the node
  Nanos hangs_after = 20 * kNanosInSecond;                    ///< see NodeSetup
  std::vector<std::string> absent = {};                       ///< see NodeSetup
  std::shared_ptr<bool> has_news = std::make_shared<bool>();  ///< on a virtual socket, since the node rested

  // See NodeSetup for these.
  std::vector<Stall> stalls = {};
  Boot boot = {};
  bool traps_files = false;
  bool keeps_counters = false;

  bool is_virtual = true;  ///< In real time, only some handlers see it. See real_time_calls.hpp.

  bool has_new_signals = false;  ///< since the supervisor last looked at the threads
  bool has_had_signals = false;

  std::shared_ptr<const Container> container = {};
  ProcessTable* process_table = nullptr;       ///< Null if the node shares Hearsay's PID namespace.
  std::function<Machine*()> find_server = {};  ///< See NodeSetup.

  /// If set, this hears of each process that begins a program, before that program can change anything.
  std::function<void(pid_t)> on_program = {};

  std::vector<std::unique_ptr<Process>> processes = {};
  std::vector<std::unique_ptr<Thread>> threads = {};  ///< in the order of their first calls
  std::vector<pid_t> ended = {};                      ///< processes, while they are zombies
  std::size_t ended_count = 0;                        ///< of all processes that have ended
  std::vector<Timer> timers = {};

  /// How processes have ended since the node was last asked. A child that exits with 0 is not among them.
  std::vector<ProcessExit> ends = {};
  Traces traces = {};
  BusyLoop busy_loop = {};

  std::set<std::string> own_sockets =
      {};  ///< the abstract names and the files of the sockets that the node bound

  Nanos now = 0;                   ///< polling moves it a little ahead of `began`
  Nanos began = 0;                 ///< the time that the caller of the supervisor gave last
  std::optional<Nanos> born = {};  ///< The program made its first trapped call at this time.
  std::uint64_t calls = 0;
  std::uint64_t refused_io_uring = 0;  ///< the number of the last call that asked for it

  /// If set, the node stops for good after a write to standard output for which this returns true.
  std::function<bool(std::string_view bytes)> stops_after = {};
  /// The same before a call that sends on a socket or changes a file.
  std::function<bool(bool changes_file)> stops_before = {};
  bool has_stopped = false;

  bool has_opened_assertions = false;
  bool creates_files = false;  ///< since the node was last asked
  bool has_written = false;    ///< a call that still waits has written a part, so a reader may go on
  int moved_assertions = 0;    ///< how many files of assertions were renamed

  /// What the last call did in the kernel. Only the next one can see what came of it.
  std::vector<PendingSync> syncs = {};
  std::vector<ChangedPath> changed_paths = {};
  std::string bound = {};  ///< the path of a new socket

  std::map<std::filesystem::path, Truncation> truncations = {};  ///< Recent ones, by canonical path.

  /// Files on their way through a Unix socket, and a process that may just have got some of them.
  std::vector<std::shared_ptr<File>> passed = {};
  Process* receives = nullptr;

  std::vector<std::weak_ptr<File>> owned = {};  ///< virtual sockets that have an owner

  bool is_server() const { return network != nullptr && !is_client; }

  /// For the command of a request: the running server of its node. Otherwise null.
  Machine* server() const { return find_server ? find_server() : nullptr; }

  Nanos date() const { return now + date_of_boot; }

  /// The instant at which a clock shows `time`.
  Nanos instant_of(const timespec& time, bool is_date) const {
    return is_date && nanos(time) != kForever ? nanos(time) - date_of_boot : nanos(time);
  }

  void signalled() { has_new_signals = has_had_signals = true; }
};

}  // namespace hearsay::host
