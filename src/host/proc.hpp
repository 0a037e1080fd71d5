#pragma once

// What /proc shows of threads and processes.

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::host {

/// Empty if the file cannot be read.
std::string read_small_file(const std::string& path);

/// The rest of the line that begins with `key`. Empty if there is no such line.
std::string value_in(std::string_view text, std::string_view key);

/// The bit of a signal in a set of signals.
constexpr std::uint64_t signal_bit(int signal) { return std::uint64_t{1} << (signal - 1); }

struct ProcessStatus {
  char state = 'X';  ///< 'R' running, 'S' asleep, 'D' deaf to most signals, 'T' stopped, 'Z' ended, 'X' gone
  std::string name = {};
  std::uint64_t pending = 0;  ///< signals for the thread or its process
  std::uint64_t blocked = 0;
  std::uint64_t handled = 0;  ///< signals that its process catches or ignores
  pid_t process = 0;
  pid_t parent = 0;
  pid_t local_id = 0;      ///< The thread's id in its own PID namespace.
  pid_t local_group = 0;   ///< The id of its process group there.
  bool is_traced = false;  ///< By a debugger, and not by Hearsay.

  bool has_ended() const { return state == 'X' || state == 'Z'; }
};

ProcessStatus status_of(pid_t thread);

/// The status that `wait` will give for a process which has ended, and which nobody has waited for yet.
int wait_status_of(pid_t process);

/// The stack pointer of a thread that is stopped, or whose call is trapped.
std::uint64_t stack_pointer_of(pid_t thread);

/// The address of the count of a program's arguments. Their pointers follow, and then those of its
/// environment.
std::uint64_t start_of_stack(pid_t process);

/// The children of a process, except those whose end it has already waited for.
std::vector<pid_t> children_of(pid_t process);

/// The processor time of a process, and of its children that have ended.
Duration processor_time_of(pid_t process);

/// How many descriptors a process has open.
std::size_t descriptors_of(pid_t process);

/// A TCP port that the process listens on; 0: none.
int port_of(pid_t process);

}  // namespace hearsay::host
