#pragma once

#include <linux/seccomp.h>

#include <optional>

namespace hearsay::host {

/// Receives the next system call that the seccomp `listener` has intercepted. This is a fast path that takes
/// one system call, where `poll` and a receive take two. It waits at most about `milliseconds`, and perhaps
/// much less. If it returns nothing, the caller must fall back on `poll`.
///
/// The kernel has no timeout for this receive, so a per-thread timer interrupts it with SIGURG. That signal
/// may also arrive once after the last wait, unless `stop_waiting_for_calls` is called first.
std::optional<seccomp_notif> wait_for_call(int listener, int milliseconds);

void stop_waiting_for_calls();

/// Makes an `ioctl` on the seccomp listener for a call that was already received, and retries after EINTR.
/// The kernel returns that error if a signal, such as the timer's SIGURG, arrives while the `ioctl` waits for
/// the listener's lock.
int listener_ioctl(int listener, unsigned long request, const void* argument);

}  // namespace hearsay::host
