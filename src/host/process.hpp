#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/random.hpp"
#include "host/container.hpp"
#include "host/descriptor.hpp"
#include "host/files.hpp"
#include "host/recent_output.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// The host's handle on one process of a node: its memory, its files, its virtual clock and its exit.
class Process {
 public:
  /// Tracks a process that executes a new program. Its random numbers are derived from `randomness`.
  Process(pid_t id, const RandomKey& randomness);

  /// Tracks a process that `parent` has forked. It inherits the parent's files and clock.
  Process(pid_t id, const RandomKey& randomness, const Process& parent);

  pid_t id() const { return id_; }
  pid_t parent() const { return parent_; }

  /// Opens /proc/PID/mem for `read` and `write`. The descriptor is valid until the next `execve`. `begin`
  /// calls this, too.
  void open_memory();

  /// Copy bytes from or to the memory of the process. Both return false if the range is not mapped.
  bool read(std::uint64_t address, void* to, std::size_t size) const;
  bool write(std::uint64_t address, const void* from, std::size_t size) const;

  /// Returns the value at `address` in the process, or zero if it cannot be read.
  template <class T>
  T at(std::uint64_t address) const {
    T value = {};
    read(address, &value, sizeof value);
    return value;
  }

  /// Writes `value` to `address` in the process. Does nothing if `address` is null.
  template <class T>
  void put(std::uint64_t address, const T& value) const {
    if (address != 0) write(address, &value, sizeof value);
  }

  /// Returns the null-terminated string at `address`, truncated after about PATH_MAX bytes.
  std::string text_at(std::uint64_t address) const;

  /// Whether the process has just been started or has called `execve`, and has made no trapped call since.
  bool may_be_new() const { return may_be_new_; }
  void calls_exec() { may_be_new_ = true; }

  /// Call this at the first trapped call while `may_be_new()` is true. If the process really runs a new
  /// program, this patches its vDSO to use the virtual clock, and returns true. Throws `NotVirtual` if the
  /// real machine forbids that.
  bool begin(Nanos date_of_boot);

  /// Sets the offset of the process's wall clock from its monotonic clock.
  void set_date(Nanos date_of_boot) const;

  /// Returns the process's monotonic clock. Each read by the program advances that clock.
  Nanos clock();

  /// Whether `address` is in the vDSO, which contains the code that reads the clock.
  bool is_in_vdso(std::uint64_t address) const;

  /// Advances the process's clock to at least `time`. Call this before one of its threads resumes.
  void resume_at(Nanos time);

  /// Like `write`, for a thread that is about to resume at `time`. It advances the process's clock in the
  /// same system call, so that `resume_at` need not make another one.
  bool write_before(Nanos time, std::uint64_t address, std::string_view bytes);

  /// Returns the next block of the process's random numbers. The sequence restarts with each new program.
  RandomBlock draw() { return randomness_.block(drawn_++, 0, 0, 0); }

  /// A pidfd, which becomes readable once all threads of the process have ended.
  int handle() const { return handle_.number(); }
  bool has_ended() const { return wait_for_end(0); }

  /// Waits until the process ends, for at most `milliseconds`, or without a limit if that is -1. Returns
  /// whether it has ended.
  bool wait_for_end(int milliseconds = -1) const;

  void kill() const;

  /// Returns the real CPU time that the process has used.
  Nanos computed() const;

  Files files;
  pid_t local_id;  ///< The id in the node's PID namespace. `id()` is the id in Hearsay's.
  /// What `getpid` returns: `local_id`, or a made-up id such as 1 in a container. See syscalls/identity.hpp.
  pid_t shown_id;
  bool has_run_program = false;
  UserIds ids;  ///< The emulated user and group. Used only in a container.
  /// Whether the descriptor number `kEpollOfGo` is reserved for this Go program's first epoll instance. The
  /// seccomp filter recognizes Go's redundant polls by that number.
  bool has_reserved_epoll_descriptor = false;
  /// Whether the program has queried the terminal attributes of its standard output. See
  /// syscalls/terminal.cpp.
  bool has_asked_about_output = false;
  bool is_go = false;  ///< Whether it runs a Go program. See go_runtime.hpp.
  /// Whether Go's monitor thread, sysmon, must wake on time. Otherwise Hearsay extends its sleeps to save
  /// work.
  bool needs_sysmon = false;

  // Evidence that explains why the process ended.
  RecentOutput output;
  pid_t last_caller = 0;  ///< The thread whose call was handled last.
  std::string exiting;    ///< The path of the executable. It is set when the process calls `exit_group`.
  /// Whether the exit was deliberate, as with `sys.exit`, rather than an uncaught exception. It describes
  /// this process if it is Python, and otherwise its last Python child.
  bool is_deliberate = false;
  bool is_end_noted = false;

 private:
  bool is_behind(Nanos time);

  pid_t id_;
  pid_t parent_ = 0;
  Descriptor handle_;
  Descriptor memory_;
  RandomKey randomness_;
  std::uint32_t drawn_ = 0;
  std::uint64_t vdso_ = 0;
  Nanos to_read_clock_ = kClockReadTime;
  std::uint64_t clock_address_ = 0;
  Nanos clock_ = 0;            // The clock's value when the host last read or set it.
  bool may_be_later_ = false;  // Whether the process has run since then, and so may have advanced its clock.
  bool may_be_new_ = true;
};

}  // namespace hearsay::host
