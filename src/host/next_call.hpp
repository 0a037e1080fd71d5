#pragma once

#include <linux/seccomp.h>

#include <optional>

namespace hearsay::host {

/// Waits for the next trapped call, for at most about this long, and perhaps far less. That takes one system
/// call, while `poll` and a receive take two. Nothing: none has come, and the caller must look with `poll`.
///
/// The kernel has no timeout for this. So a timer of the thread sends it SIGURG, also once after the last
/// wait, unless `stop_waiting_for_calls` comes first.
std::optional<seccomp_notif> wait_for_call(int listener, int milliseconds);

void stop_waiting_for_calls();

/// Makes an ioctl about a call that was received, and repeats it after EINTR. The kernel returns that error
/// if a signal, such as the timer's SIGURG, comes while the ioctl waits for the listener's lock.
int listener_ioctl(int listener, unsigned long request, const void* argument);

}  // namespace hearsay::host
