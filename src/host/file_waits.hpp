#pragma once

// System calls that wait until files are ready: read, poll, select, epoll and the like.

#include "host/thread.hpp"

namespace hearsay::host {

/// The timeout of the thread's call. kForever: it waits until a file is ready.
Nanos most_wait(const Thread& thread);

/// Whether the call would return at once.
bool has_ready_file(const Thread& thread);

/// Whether the call waits for one of several files, for a limited time.
bool waits_for_several(const Thread& thread);

/// Whether the call reads from /dev/random or /dev/urandom.
bool reads_random_numbers(const Thread& thread);

/// Writes the result of a `select` into the thread's memory, and how much of its timeout is left, as Linux
/// does. Returns how many files are ready. Nothing if the call is another one, or names a file that is not
/// open.
std::optional<std::int64_t> end_select(const Thread& thread, Nanos left);

/// Writes the result "no file is ready" into the thread's memory, as the kernel does after a timeout.
void tell_no_file_is_ready(const Thread& thread);

}  // namespace hearsay::host
