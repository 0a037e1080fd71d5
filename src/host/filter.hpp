#pragma once

// Makes the kernel trap the system calls of a new process (seccomp). The process itself must ask for that,
// before it runs the program.

#include <linux/filter.h>

#include <cstdint>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

/// The filter lets the calls that start a program pass if they have this as their sixth argument. Nobody
/// could answer them: this process sleeps until the program has started.
inline constexpr std::uint32_t kLaunchMark = 0x48656172;

/// Whether a filter with `Traps::real_time` may trap the system call with this number.
bool may_be_trapped_in_real_time(int number);

/// Whether this machine lets Hearsay turn off address randomization. Docker's default profile does not.
bool can_disable_address_randomization();

class SeccompFilter {
 public:
  /// What it traps, besides the calls that can wait.
  struct Traps {
    bool output = false;     ///< writes to standard output and error
    bool network = false;    ///< and with it all writes
    bool users = false;      ///< The program runs in an image.
    bool real_time = false;  ///< It traps only what real_time_calls.hpp needs, and few calls that can wait.
    bool reading = false;    ///< In real time, it also traps the opening of a file to read it.
    bool signals = false;    ///< In real time, it also traps the sending of signals.
    auto operator<=>(const Traps&) const = default;
  };

  /// Throws NotVirtual if too many files are open.
  explicit SeccompFilter(Traps traps);

  /// Many systems let only its ancestors attach to a process. Call this before `install` to let others, too.
  void admit_debuggers() { admits_debuggers_ = true; }

  /// Call this in the new process, just before exec. It allocates nothing. Returns false if it fails.
  bool install();

  /// Call this in the parent afterwards. Returns the descriptor that reports trapped calls. Throws NotVirtual
  /// if the machine forbids them.
  Descriptor listener() const;

  /// See Machine::holds_signals.
  bool holds_signals() const { return holds_signals_; }

 private:
  const std::vector<sock_filter>& code_;
  bool is_in_real_time_;
  Descriptor ours_;  // of a pair of sockets, which carries the listener
  Descriptor theirs_;
  bool admits_debuggers_ = false;
  bool was_tried_ = false;  // the new process shares our memory, and sets these three
  int error_ = 0;
  bool holds_signals_ = true;
};

}  // namespace hearsay::host
