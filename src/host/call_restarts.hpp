#pragma once

// A signal interrupts a trapped call that Hearsay has not yet received. Unless its handler has SA_RESTART,
// the call then fails with EINTR, even one such as `rename`, which never does on Linux. In virtual time,
// Hearsay decides when signals arrive, so this happens only in real time.
//
// Seccomp cannot prevent it. So a thread of Hearsay traces the program. The kernel stops a traced thread
// before it delivers a signal, and the tracer then marks the interrupted call to be restarted.

#include <sys/types.h>

namespace hearsay::host {

/// Traces a child of Hearsay and its future descendants until that child ends. Meanwhile, `waitpid` may
/// report stops of the child. Does nothing where ptrace is forbidden, or on arm64, where a tracer cannot
/// restart a call.
void restart_interrupted_calls(pid_t first);

}  // namespace hearsay::host
