#pragma once

// A trapped system call, as its handler sees it. A handler either completes the call, or returns what the
// call waits for.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "host/arch/system_calls.hpp"
#include "host/machine.hpp"
#include "host/thread.hpp"

namespace hearsay::host {

class Syscall {
 public:
  Syscall(Machine& of, Thread& by) : machine(of), thread(by), process(*by.process) {}

  int number() const { return thread.call.data.nr; }
  std::uint64_t argument(int which) const { return thread.call.data.args[which]; }
  int integer(int which) const { return static_cast<int>(argument(which)); }

  /// `get` reads the value that argument number `which` points to, and `put` writes it. For a null pointer,
  /// `get` returns zero and `put` does nothing.
  template <class T>
  T get(int which) const {
    return argument(which) == 0 ? T{} : process.at<T>(argument(which));
  }
  template <class T>
  void put(int which, const T& value) const {
    process.put(argument(which), value);
  }

  /// Returns the time on the process's clock, and advances the machine's clock to it.
  Nanos now() const;

  /// Returns the deadline of a timeout of length `span` that begins now.
  Nanos after(Nanos span) const { return span == kForever ? kForever : later(now(), span); }

  /// Returns the time until the deadline of a blocked call.
  Nanos time_left() const;

  /// Returns the file that `descriptor` refers to, or null if it is not open.
  std::shared_ptr<File> file(int descriptor) const { return process.files.find(process.id(), descriptor); }

  /// `reachable` translates a path of the process into one through /proc that Hearsay can open. `path` does
  /// the same for the string in argument number `which`.
  std::string reachable(std::string path) const;
  std::string path(int which) const { return reachable(process.text_at(argument(which))); }

  /// Returns the mask of the signals that are pending for the thread.
  std::uint64_t pending_signals() const;

  /// Completes the call immediately if `wait.attempt` succeeds. Otherwise the call blocks for at most
  /// `timeout`. With a timeout of 0, the thread is polling, and `polled` throttles it if it does so in a
  /// loop.
  SyscallResult wait_for(SyscallWait wait, Nanos timeout) const;

  /// Accounts for one poll, and throttles a thread that busy-waits by polling or by reading the clock in a
  /// loop.
  ///
  /// Each poll advances the node's clock by `takes`. Returns nothing while that clock is only a little ahead
  /// of the start of the current `Supervisor::run`. Otherwise returns the time until which the thread must
  /// sleep, which is a little longer each time. A nonzero `pause` forces a sleep of at least that length.
  std::optional<Nanos> polled(Nanos takes, Nanos pause = 0) const;

  /// Installs a descriptor for `added` in the process, and returns its number or a negative errno. `flags`
  /// may contain O_CLOEXEC. If `as` is set, the descriptor gets that number.
  int add_file(const std::shared_ptr<File>& added, int flags, std::optional<int> as = {}) const;

  Machine& machine;
  Thread& thread;
  Process& process;
};

/// Converts the return value of a system call that Hearsay made on the node's behalf, and `errno`, into the
/// node's result.
SyscallResult syscall_result_of(long result);

}  // namespace hearsay::host
