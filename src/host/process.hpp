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

/// A process of a node, seen from outside: its memory, its files, its clock and its end.
class Process {
 public:
  /// A process that runs a new program. `randomness` gives its random numbers.
  Process(pid_t id, const RandomKey& randomness);

  /// A copy that `parent` made of itself.
  Process(pid_t id, const RandomKey& randomness, const Process& parent);

  pid_t id() const { return id_; }
  pid_t parent() const { return parent_; }

  /// `begin` does this, too. It lasts until the process calls exec.
  void open_memory();

  /// Both return false if the process has no such memory.
  bool read(std::uint64_t address, void* to, std::size_t size) const;
  bool write(std::uint64_t address, const void* from, std::size_t size) const;

  /// The value at an address; zero if it cannot be read.
  template <class T>
  T at(std::uint64_t address) const {
    T value = {};
    read(address, &value, sizeof value);
    return value;
  }

  /// Does nothing if `address` is null.
  template <class T>
  void put(std::uint64_t address, const T& value) const {
    if (address != 0) write(address, &value, sizeof value);
  }

  /// The null-terminated text at an address, or as much of it as a path may have.
  std::string text_at(std::uint64_t address) const;

  /// Whether the process is new or called exec, and has made no trapped call since.
  bool may_be_new() const { return may_be_new_; }
  void calls_exec() { may_be_new_ = true; }

  /// Call this at the first trapped call while may_be_new(). If the process runs a new program, replaces the
  /// code of its clock and returns true. Throws NotVirtual if the machine forbids that.
  bool begin(Nanos date_of_boot);

  /// Makes its wall clock count from another date.
  void set_date(Nanos date_of_boot) const;

  /// What its clock shows. Each read by the program moves it forward.
  Nanos clock();

  /// Whether this address lies in the code that reads the clock.
  bool is_in_vdso(std::uint64_t address) const;

  /// Call this before a thread of it goes on. The clock shows at least `time` then.
  void resume_at(Nanos time);

  /// Does what `write` does, for a thread that then resumes at `time`. It saves a system call.
  bool write_before(Nanos time, std::uint64_t address, std::string_view bytes);

  /// The next random numbers. They begin anew with each program.
  RandomBlock draw() { return randomness_.block(drawn_++, 0, 0, 0); }

  /// A descriptor that is readable once the process has ended, with all its threads.
  int handle() const { return handle_.number(); }
  bool has_ended() const { return wait_for_end(0); }

  /// Waits at most this long; -1: without limit. Returns whether the process has ended.
  bool wait_for_end(int milliseconds = -1) const;

  void kill() const;

  /// The processor time that it has used.
  Nanos computed() const;

  Files files;
  pid_t local_id;  ///< Its id in its own PID namespace. `id()` is that in Hearsay's.
  pid_t shown_id;  ///< What getpid returns: `local_id`, or an alias. See syscalls/identity.hpp.
  bool has_run_program = false;
  UserIds ids;  ///< Only a process in a container is told these.
  bool keeps_place_for_epoll = false;
  bool has_asked_about_output = false;  ///< Its program has. See syscalls/terminal.cpp
  bool is_go = false;                   ///< it runs a program in Go. See go_runtime.hpp
  bool needs_sysmon = false;            ///< Go's monitor thread must not oversleep

  // The evidence for its end.
  RecentOutput output;
  pid_t last_caller = 0;  ///< The thread whose call was handled last.
  std::string exiting;    ///< The path of its program, once it exits.
  bool is_deliberate =
      false;  ///< The program, or the last Python that it ran, has asked its runtime to exit.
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
  Nanos to_read_clock_ = kToReadClock;
  std::uint64_t clock_address_ = 0;
  Nanos clock_ = 0;            // what the clock showed when we last read or set it
  bool may_be_later_ = false;  // the process has run since then
  bool may_be_new_ = true;
};

}  // namespace hearsay::host
