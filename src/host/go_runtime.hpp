#pragma once

// What virtual time knows of Go's runtime.
//
// A goroutine that blocks in a system call keeps one of the runtime's processors. A monitor thread, sysmon,
// takes that processor back. It wakes every 20 µs while the program works, which would make most of all
// trapped calls. So a Go program sees several processors, and its sysmon oversleeps while one of them is
// free. With several processors, goroutines also get threads of their own, so the seed chooses their order.

#include <cstdint>

#include "host/thread.hpp"

namespace hearsay::host {

struct Machine;

/// A server gets only one: it seldom blocks in a call, and runs half again as fast without idle threads.
int processors_of_go(const Machine& machine);

/// Before each wait, the runtime asks its epoll file for events without waiting. That is half of a server's
/// calls, and the wait that follows shows the same events. So on a network that file gets this descriptor, by
/// which the filter knows such a call, and skips it.
inline constexpr int kEpollOfGo = 1'023;
inline constexpr int kEventsOfGo = 128;

/// Call this when a process begins a program, which starts at the address `entry`. Returns whether that
/// program is written in Go. Go before 1.22 seeds its maps with the processor's cycle counter; such a program
/// gets a number from the seed instead.
bool prepare_go(Process& process, std::uint64_t entry);

bool runs_go(pid_t process);

/// Whether a thread that exits with this status of `wait` ends a Go program by a panic.
bool is_panic_of_go(pid_t thread, int status);

/// Call this when a thread is about to sleep for `span`. Lets it sleep longer if it is sysmon.
void let_sysmon_oversleep(const Machine& machine, Thread& thread, Nanos span, SyscallWait& wait);

/// Call this when all threads wait. Wakes each sysmon on time whose program may have no free processor.
void wake_needed_sysmons(Machine& machine);

/// Call this when a thread spins: only sysmon can take its processor. Returns whether there is a sysmon.
bool wake_all_sysmons(Machine& machine);

/// The process whose sysmon has overslept, and wakes now; null if there is none.
Process* overslept(const Machine& machine);

}  // namespace hearsay::host
