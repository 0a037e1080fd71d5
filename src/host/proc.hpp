#pragma once

// Reads information about threads and processes from /proc.

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::host {

/// Returns the first 8 KiB of a file, or an empty string if it cannot be read.
std::string read_small_file(const std::string& path);

/// Returns the rest of the line that begins with `key`, or an empty string if there is no such line.
std::string value_in(std::string_view text, std::string_view key);

/// Returns the bit of `signal` in a signal mask.
constexpr std::uint64_t signal_bit(int signal) { return std::uint64_t{1} << (signal - 1); }

/// Fields of /proc/ID/status, for a thread or a process.
struct ProcessStatus {
  /// 'R' running, 'S' sleeping, 'D' in uninterruptible sleep, 'T' stopped, 'Z' a zombie, or 'X' gone.
  char state = 'X';
  std::string name = {};
  std::uint64_t pending = 0;  ///< The mask of the signals pending for the thread or its process.
  std::uint64_t blocked = 0;
  std::uint64_t handled = 0;  ///< The mask of the signals that its process catches or ignores.
  pid_t process = 0;
  pid_t parent = 0;
  pid_t local_id = 0;      ///< The thread's id in its own PID namespace.
  pid_t local_group = 0;   ///< The id of its process group in that namespace.
  bool is_traced = false;  ///< Whether a tracer other than Hearsay, such as a debugger, is attached.

  bool has_ended() const { return state == 'X' || state == 'Z'; }
};

ProcessStatus status_of(pid_t thread);

/// Returns the status that `wait` will report for a zombie, without reaping it.
int wait_status_of(pid_t process);

/// Returns the stack pointer of a thread that is stopped, or blocked in a trapped call.
std::uint64_t stack_pointer_of(pid_t thread);

/// Returns the address of `argc` on the initial stack of `process`. The `argv` and `envp` arrays follow it.
std::uint64_t start_of_stack(pid_t process);

/// Returns the children of `process`, including zombies.
std::vector<pid_t> children_of(pid_t process);

/// Returns the CPU time of `process`, including its children that have ended.
Duration processor_time_of(pid_t process);

/// Returns the number of descriptors that `process` has open.
std::size_t descriptors_of(pid_t process);

/// Returns a real TCP port on which `process` listens, or 0 if there is none.
int port_of(pid_t process);

}  // namespace hearsay::host
