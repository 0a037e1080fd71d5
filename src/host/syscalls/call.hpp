#pragma once

// A trapped call, as its handler sees it. A handler either ends the call, or says what the call waits for.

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

  /// The value that an argument points to, and the reverse. Both ignore a null pointer.
  template <class T>
  T get(int which) const {
    return argument(which) == 0 ? T{} : process.at<T>(argument(which));
  }
  template <class T>
  void put(int which, const T& value) const {
    process.put(argument(which), value);
  }

  /// The time on the thread's clock.
  Nanos now() const;

  /// The end of a timeout that begins now.
  Nanos after(Nanos span) const { return span == kForever ? kForever : later(now(), span); }

  /// The time that is left of the timeout of a call that waits.
  Nanos time_left() const;

  /// The file that a descriptor refers to; null if it is not open.
  std::shared_ptr<File> file(int descriptor) const { return process.files.find(process.id(), descriptor); }

  /// A path by which we reach the file that the process means by `path`, or by that of an argument.
  std::string reachable(std::string path) const;
  std::string path(int which) const { return reachable(process.text_at(argument(which))); }

  /// The signals that are pending for the thread.
  std::uint64_t pending_signals() const;

  /// Ends the call at once if `wait.attempt` succeeds. Else the call waits at most for `timeout`. With a
  /// timeout of 0, it polls.
  SyscallResult wait_for(SyscallWait wait, Nanos timeout) const;

  /// A thread that polls or reads the clock in a loop waits for something. Each such call `takes` some time,
  /// which moves the node's clock ahead. Returns nothing while the clock is only a little ahead. Else returns
  /// until when the thread has to wait: a little longer each time. With a `pause`, it waits at least so long.
  std::optional<Nanos> polled(Nanos takes, Nanos pause = 0) const;

  /// Gives the process a descriptor for a file, and returns its number or a negative error. `flags` may have
  /// O_CLOEXEC. With `as`, the descriptor gets this number.
  int add_file(const std::shared_ptr<File>& added, int flags, std::optional<int> as = {}) const;

  Machine& machine;
  Thread& thread;
  Process& process;
};

/// The result of a call that this process made in place of the node.
SyscallResult syscall_result_of(long result);

}  // namespace hearsay::host
