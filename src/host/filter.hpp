#pragma once

// The seccomp filter that traps a node's system calls: the kernel blocks the calling thread, and notifies
// Hearsay. A new process must install the filter itself, before it executes the program.

#include <linux/filter.h>

#include <cstdint>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

/// A magic value for the sixth argument of a system call, which exempts the call from the filter. The code in
/// launch.cpp uses it between installing the filter and executing the program. Nobody could respond to a
/// trapped call at that point, since Hearsay's launching thread is suspended until the program has started.
inline constexpr std::uint32_t kLaunchMark = 0x48656172;

/// Whether a filter with `Traps::real_time` may trap the system call with this number.
bool may_be_trapped_in_real_time(int number);

/// Whether the real machine lets Hearsay turn off address space randomization. Docker's default profile does
/// not.
bool can_disable_address_randomization();

class SeccompFilter {
 public:
  /// Selects the calls to trap, in addition to those that can block.
  struct Traps {
    bool output = false;   ///< Trap writes to standard output and error.
    bool network = false;  ///< Trap the calls of the virtual network, which include all writes.
    bool users = false;    ///< Trap the calls on user and group ids, for a program in a container image.
    /// The program runs in real time: trap only the few calls that `RealTimeCalls` handles, which excludes
    /// most blocking calls.
    bool real_time = false;
    bool reading = false;  ///< In real time, also trap opening a file for reading.
    bool signals = false;  ///< In real time, also trap sending a signal.
    auto operator<=>(const Traps&) const = default;
  };

  /// Throws `NotVirtual` if too many files are open.
  explicit SeccompFilter(Traps traps);

  /// Lets any process of the user attach to the node with ptrace. Many systems allow that only to its
  /// ancestors. Call this before `install`.
  void admit_debuggers() { admits_debuggers_ = true; }

  /// Installs the filter. Call this in the new process, just before `execve`. It does not allocate. Returns
  /// false if it fails.
  bool install();

  /// Returns the descriptor that receives the notifications of trapped calls. Call this in the parent, after
  /// the child has called `install`. Throws `NotVirtual` if the real machine forbids trapping.
  Descriptor listener() const;

  /// Whether the kernel holds a signal back until Hearsay has completed the thread's trapped call, as it can
  /// since Linux 5.19. If not, a signal interrupts the call.
  bool defers_signals() const { return defers_signals_; }

 private:
  const std::vector<sock_filter>& code_;
  bool is_in_real_time_;
  Descriptor ours_;  // Hearsay's end of the socket pair over which the child sends the listener.
  Descriptor theirs_;
  bool admits_debuggers_ = false;
  // The child sets this field and the next two in `install`, since it shares Hearsay's memory.
  bool was_tried_ = false;
  int error_ = 0;
  bool defers_signals_ = true;
};

}  // namespace hearsay::host
