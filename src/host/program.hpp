#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "host/thread.hpp"

namespace hearsay::host {

/// The program cannot run in virtual time, on this machine or at all; what() says why. It can still run in
/// real time.
class NotVirtual : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The program computes for seconds without a pause. In a program that had virtual time before, that is a
/// bug.
class NeverPauses : public NotVirtual {
 public:
  NeverPauses() : NotVirtual("it computes for seconds without a pause") {}
};

/// Access to a process of a node from outside: its memory, its files, its clock and its end.
class Program {
 public:
  /// `chance` gives its random numbers.
  Program(pid_t id, const Key& chance);
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  pid_t id() const { return id_; }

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
  template <class T>
  void put(std::uint64_t address, const T& value) const {
    write(address, &value, sizeof value);
  }

  /// Opens one of its files in this process, and returns our descriptor. -1 if it has no such file.
  int borrow(int file) const;

  /// Whether the process is new or called exec, and has made no trapped system call since.
  bool may_be_new() const { return may_be_new_; }
  void changes() { may_be_new_ = true; }

  /// Call this at the first system call while may_be_new(). If the process runs a new program, replaces the
  /// code of its clock and returns true. Throws NotVirtual if the machine forbids that.
  bool begin();

  /// What its clock shows. Each read by the program moves it forward.
  Nanos clock();
  void set_clock(Nanos time);

  /// The next random numbers. Each program begins with the same ones.
  Block draw() { return chance_.block(drawn_++, 0, 0, 0); }

  /// A descriptor that is readable once the process has ended, with all its threads.
  int handle() const { return handle_; }
  bool has_ended() const { return wait_for_end(0); }

  /// Waits at most this long; -1: without limit. Returns whether the process has ended.
  bool wait_for_end(int milliseconds = -1) const;

  void kill() const;

  /// The CPU time that it has used.
  std::int64_t computed() const;

 private:
  void open_memory();

  pid_t id_;
  int handle_;
  int memory_ = -1;
  Key chance_;
  std::uint32_t drawn_ = 0;
  std::uint64_t clock_ = 0;  // the address of the clock in the program's memory
  Nanos clock_shows_ = 0;
  bool may_be_new_ = true;
};

/// The state of a thread, as the kernel shows it: 'R' running, 'S' asleep, 'Z' ended; 'X': there is no such
/// thread.
char state_of(pid_t thread);

/// The children of a process, except those whose end it has already waited for.
std::vector<pid_t> children_of(pid_t process);

/// The value of `key` in /proc/THREAD/status.
std::string status_of(pid_t thread, const std::string& key);

}  // namespace hearsay::host
