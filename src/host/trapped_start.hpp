#pragma once

// Makes the kernel trap the system calls of a new process (seccomp). The process itself must ask for that,
// before it runs the program.

#include <sys/types.h>

namespace hearsay::host {

class TrappedStart {
 public:
  /// Throws NotVirtual if this machine does not support it.
  TrappedStart();
  ~TrappedStart();
  TrappedStart(const TrappedStart&) = delete;
  TrappedStart& operator=(const TrappedStart&) = delete;

  /// Call this in the new process, just before exec. It is async-signal-safe, as code after fork must be.
  void trap_calls() const;

  /// Call this in the parent. Returns the descriptor that reports the trapped calls of `process`. Throws
  /// NotVirtual if the machine forbids it.
  int listener_of(pid_t process) const;

 private:
  int ends_[2];  // a pipe through which the new process reports success or an error
};

}  // namespace hearsay::host
