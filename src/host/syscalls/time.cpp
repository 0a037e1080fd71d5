// Handlers for the calls that read the clock or sleep.

#include <sys/sysinfo.h>
#include <sys/times.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "host/clock_code.hpp"
#include "host/go_runtime.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// Counts `reads` clock reads for the calling thread. Returns how long the thread must sleep because it has
/// done nothing but read the clock, or 0.
///
/// Such a thread may be spinning until a deadline, and each iteration may be expensive. During the program's
/// first second, it therefore sleeps four times as long after each batch of `kReadsToYield` reads, until
/// about 0.1 s has passed. But the thread may also just have a lot of work, and later in the run its peers
/// would notice its absence. So any other batch costs only 1 ms, as it might on a slow machine.
Nanos pause_after_reads(Syscall& call, std::uint64_t reads) {
  constexpr std::array<Nanos, 7> kMicroseconds = {0, 400, 1'600, 6'400, 25'600, 102'400, 1'000};
  const std::uint64_t all = call.thread.clock_reads = call.thread.earlier_clock_reads + reads;
  if (all % kReadsToYield >= reads || all / kReadsToYield < 2) return 0;
  if (call.machine.now > call.machine.born.value_or(0) + kNanosInSecond) return 1'000 * kMicroseconds.back();
  return 1'000 * kMicroseconds[std::min(all / kReadsToYield, kMicroseconds.size()) - 1];
}

std::optional<SyscallResult> wait_on(Syscall&) { return {}; }

/// Completes a call that reads the clock, using `read_time`. A thread that reads the clock in a loop must
/// sleep first.
SyscallResult read_clock(Syscall& call, SyscallResult (*read_time)(Syscall&)) {
  const std::optional<Nanos> until = call.polled(kClockReadTime, pause_after_reads(call, 1));
  return until ? SyscallResult::wait({.until = *until, .on_timeout = read_time, .on_signal = wait_on})
               : read_time(call);
}

SyscallResult on_clock_gettime(Syscall& asked) {
  if (is_cpu_clock(asked.integer(0))) return SyscallResult::go_on();
  if (asked.integer(0) > CLOCK_TAI) return SyscallResult::give(-EINVAL);
  return read_clock(asked, [](Syscall& call) {
    call.put(1, timespec_of(call.now() + (shows_date(call.integer(0)) ? call.machine.date_of_boot : 0)));
    return SyscallResult::give(0);
  });
}

SyscallResult on_gettimeofday(Syscall& asked) {
  return read_clock(asked, [](Syscall& call) {
    call.put(0, timeval_of(call.now() + call.machine.date_of_boot));
    call.put(1, std::uint64_t{0});  // The time zone.
    return SyscallResult::give(0);
  });
}

SyscallResult on_time(Syscall& asked) {
  return read_clock(asked, [](Syscall& call) {
    const std::int64_t seconds = (call.now() + call.machine.date_of_boot) / kNanosInSecond;
    call.put(0, seconds);
    return SyscallResult::give(seconds);
  });
}

SyscallResult on_times(Syscall& asked) {
  return read_clock(asked, [](Syscall& call) {
    const Nanos tick = kNanosInSecond / sysconf(_SC_CLK_TCK);
    call.put(0, tms{call.process.computed() / tick, 0, 0, 0});
    return SyscallResult::give(call.now() / tick);
  });
}

SyscallResult on_sysinfo(Syscall& asked) {
  return read_clock(asked, [](Syscall& call) {
    struct sysinfo real = {};
    sysinfo(&real);
    struct sysinfo about = {};  // Uses constants, since the real load and free memory differ between runs.
    about.mem_unit = real.mem_unit;
    about.totalram = real.totalram;
    about.freeram = real.totalram / 2;
    about.freeswap = about.totalswap = real.totalswap;
    about.procs = 1;
    about.uptime = call.now() / kNanosInSecond;
    call.put(0, about);
    return SyscallResult::give(0);
  });
}

/// Handles `sched_yield`. The call may also come from the code with which Hearsay replaces the vDSO's clock
/// functions. That code yields after every `kReadsToYield` clock reads, so that a thread which spins on the
/// clock can be made to sleep.
SyscallResult on_sched_yield(Syscall& call) {
  const bool reads_clock = call.process.is_in_vdso(call.thread.call.data.instruction_pointer);
  const Nanos pause = reads_clock ? pause_after_reads(call, kReadsToYield) : 0;
  if (pause == 0) return call.wait_for({}, 0);
  return SyscallResult::wait({.until = call.polled(kYieldTime, pause).value(), .on_signal = wait_on});
}

/// Fails a sleep with EINTR when a signal arrives. A relative sleep also reports its remaining time.
std::optional<SyscallResult> interrupt_sleep(Syscall& call) {
  if (call.number() == SYS_nanosleep)
    call.put(1, timespec_of(call.time_left()));
  else if ((call.argument(1) & TIMER_ABSTIME) == 0)
    call.put(3, timespec_of(call.time_left()));
  return SyscallResult::give(-EINTR);
}

SyscallResult sleep_for_span(Syscall& call, Nanos span) {
  SyscallResult answer = call.wait_for({.on_signal = interrupt_sleep}, span <= kYieldTime ? 0 : span);
  if (span > kYieldTime) let_sysmon_oversleep(call.machine, call.thread, span, answer.waits);
  return answer;
}

SyscallResult on_nanosleep(Syscall& call) {
  const auto span = call.get<timespec>(0);
  return is_valid(span) ? sleep_for_span(call, nanos(span)) : SyscallResult::give(-EINVAL);
}

SyscallResult on_clock_nanosleep(Syscall& call) {
  if (is_cpu_clock(call.integer(0))) return SyscallResult::go_on();
  const auto time = call.get<timespec>(2);
  if (!is_valid(time)) return SyscallResult::give(-EINVAL);
  if ((call.argument(1) & TIMER_ABSTIME) == 0 || nanos(time) == kForever)
    return sleep_for_span(call, nanos(time));
  const bool is_date = shows_date(call.integer(0));
  SyscallResult answer = sleep_for_span(call, call.machine.instant_of(time, is_date) - call.now());
  answer.waits.ends_at_date = is_date;
  return answer;
}

/// Fails with EINTR, since the kernel would resume the interrupted wait on the real clock.
SyscallResult on_restart_syscall(Syscall&) { return SyscallResult::give(-EINTR); }

}  // namespace

SyscallFamily time_calls() {
  return {{HEARSAY_CALL(clock_gettime), on_clock_gettime},
          {HEARSAY_CALL(gettimeofday), on_gettimeofday},
          {HEARSAY_CALL(time), on_time},
          {HEARSAY_CALL(times), on_times},
          {HEARSAY_CALL(sysinfo), on_sysinfo},
          {HEARSAY_CALL(sched_yield), on_sched_yield},
          {HEARSAY_CALL(nanosleep), on_nanosleep},
          {HEARSAY_CALL(clock_nanosleep), on_clock_nanosleep},
          {HEARSAY_CALL(restart_syscall), on_restart_syscall}};
}

}  // namespace hearsay::host
