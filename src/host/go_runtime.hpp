#pragma once

// Workarounds and optimizations for the Go runtime.
//
// A goroutine that blocks in a system call keeps one of the runtime's logical processors (Ps). A monitor
// thread, sysmon, takes that processor back. It wakes every 20 µs while the program works, which would
// account for most trapped calls. So the host shows a Go program several processors, and lets sysmon
// oversleep while one of them is free. With several processors, goroutines also run on separate threads, so
// the seed chooses their order.

#include <cstdint>

#include "host/thread.hpp"

namespace hearsay::host {

struct Machine;

/// Returns the number of processors to show to a Go program. A program on the virtual network gets only one:
/// it seldom blocks in a system call, and runs 1.5 times as fast without idle threads.
int processors_of_go(const Machine& machine);

/// The descriptor number that Hearsay gives to a Go program's epoll instance on the virtual network, and the
/// `maxevents` that Go passes to `epoll_pwait`. Before each blocking `epoll_pwait`, the runtime makes a
/// non-blocking one. Those are half of a server's system calls, and can be skipped, since the blocking call
/// reports the same events. So the seccomp filter recognizes them by these two values, and returns 0 without
/// notifying Hearsay.
inline constexpr int kEpollOfGo = 1'023;
inline constexpr int kEventsOfGo = 128;

/// Call this when a process has executed a program with the entry point `entry`. Returns whether it is a Go
/// program. Go before 1.22 seeds its maps from the CPU's cycle counter, so such a program is patched to use a
/// number from the seed instead.
bool prepare_go(Process& process, std::uint64_t entry);

bool runs_go(pid_t process);

/// Whether `thread`, which exits with this `wait` status, is ending a Go program because of a panic.
bool is_panic_of_go(pid_t thread, int status);

/// Call this when a thread is about to sleep for `span`. If the thread is sysmon, this extends `wait`.
void let_sysmon_oversleep(const Machine& machine, Thread& thread, Nanos span, SyscallWait& wait);

/// Cancels the oversleeping of each sysmon whose program may have no free processor. Call this when all
/// threads are blocked.
void wake_needed_sysmons(Machine& machine);

/// Cancels the oversleeping of every sysmon, and returns whether there is one. Call this when a thread spins,
/// since only sysmon can preempt it.
bool wake_all_sysmons(Machine& machine);

/// Returns the process whose sysmon has overslept and is now due, or null if there is none.
Process* overslept(const Machine& machine);

}  // namespace hearsay::host
