#pragma once

// Prevents spurious EINTR errors in real time.
//
// A signal interrupts a trapped system call that Hearsay has not yet received. Unless the signal's handler
// has SA_RESTART, the call then fails with EINTR, even a call such as `rename` that never does on Linux. In
// virtual time, Hearsay decides when signals arrive, so the problem occurs only in real time.
//
// Seccomp cannot prevent the interruption, so a thread of Hearsay traces the program with ptrace. The kernel
// stops a traced thread before it delivers a signal, and the tracer then marks the interrupted call to be
// restarted.

#include <sys/types.h>

namespace hearsay::host {

/// Traces `first`, a child of Hearsay, and its future descendants until `first` ends. Meanwhile, `waitpid`
/// may report ptrace stops of `first`. Does nothing where ptrace is forbidden, or on arm64, where a tracer
/// cannot restart a call.
void restart_interrupted_calls(pid_t first);

}  // namespace hearsay::host
