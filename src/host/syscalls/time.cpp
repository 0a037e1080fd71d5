// Calls that read the clock, or sleep.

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

/// Notes that a call stands for so many reads of the clock. Returns how long the thread then has to wait
/// because it makes no other calls, or 0.
///
/// Such a thread may compute until a time has come, and each of its reads may cost much. While its program
/// starts, it therefore waits four times as long after each batch of reads, until about 0.1 s has passed. But
/// it may also just have much work, and later its peers would miss it. So any other batch takes no longer
/// than it might on a slow machine.
Nanos pause_after_reads(Syscall& call, std::uint64_t reads) {
  constexpr std::array<Nanos, 7> kMicroseconds = {0, 400, 1'600, 6'400, 25'600, 102'400, 1'000};
  const std::uint64_t all = call.thread.clock_reads = call.thread.earlier_clock_reads + reads;
  if (all % kReadsToYield >= reads || all / kReadsToYield < 2) return 0;
  if (call.machine.now > call.machine.born.value_or(0) + kNanosInSecond) return 1'000 * kMicroseconds.back();
  return 1'000 * kMicroseconds[std::min(all / kReadsToYield, kMicroseconds.size()) - 1];
}

std::optional<SyscallResult> wait_on(Syscall&) { return {}; }

/// Ends a call that reads the clock, by `read_time`. A thread that does so in a loop has to wait first.
SyscallResult read_clock(Syscall& call, SyscallResult (*read_time)(Syscall&)) {
  const std::optional<Nanos> until = call.polled(kToReadClock, pause_after_reads(call, 1));
  return until ? SyscallResult::wait({.until = *until, .on_timeout = read_time, .on_signal = wait_on})
               : read_time(call);
}

SyscallResult on_clock_gettime(Syscall& asked) {
  if (counts_computing(asked.integer(0))) return SyscallResult::go_on();
  if (asked.integer(0) > CLOCK_TAI) return SyscallResult::give(-EINVAL);
  return read_clock(asked, [](Syscall& call) {
    call.put(1, timespec_of(call.now() + (shows_date(call.integer(0)) ? call.machine.date_of_boot : 0)));
    return SyscallResult::give(0);
  });
}

SyscallResult on_gettimeofday(Syscall& asked) {
  return read_clock(asked, [](Syscall& call) {
    call.put(0, timeval_of(call.now() + call.machine.date_of_boot));
    call.put(1, std::uint64_t{0});  // the time zone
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
    struct sysinfo about = {};  // The real load and the free memory would differ from run to run.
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

/// The code that reads the clock makes this call after each batch of reads.
SyscallResult on_sched_yield(Syscall& call) {
  const bool reads_clock = call.process.is_in_vdso(call.thread.call.data.instruction_pointer);
  const Nanos pause = reads_clock ? pause_after_reads(call, kReadsToYield) : 0;
  if (pause == 0) return call.wait_for({}, 0);
  return SyscallResult::wait({.until = call.polled(kToYield, pause).value(), .on_signal = wait_on});
}

/// A sleep that a signal ends tells how much of it is left, unless it is absolute.
std::optional<SyscallResult> interrupt_sleep(Syscall& call) {
  if (call.number() == SYS_nanosleep)
    call.put(1, timespec_of(call.time_left()));
  else if ((call.argument(1) & TIMER_ABSTIME) == 0)
    call.put(3, timespec_of(call.time_left()));
  return SyscallResult::give(-EINTR);
}

SyscallResult sleep_for_span(Syscall& call, Nanos span) {
  SyscallResult answer = call.wait_for({.on_signal = interrupt_sleep}, span <= kToYield ? 0 : span);
  if (span > kToYield) let_sysmon_oversleep(call.machine, call.thread, span, answer.waits);
  return answer;
}

SyscallResult on_nanosleep(Syscall& call) {
  const auto span = call.get<timespec>(0);
  return is_valid(span) ? sleep_for_span(call, nanos(span)) : SyscallResult::give(-EINVAL);
}

SyscallResult on_clock_nanosleep(Syscall& call) {
  if (counts_computing(call.integer(0))) return SyscallResult::go_on();
  const auto time = call.get<timespec>(2);
  if (!is_valid(time)) return SyscallResult::give(-EINVAL);
  if ((call.argument(1) & TIMER_ABSTIME) == 0 || nanos(time) == kForever)
    return sleep_for_span(call, nanos(time));
  const bool is_date = shows_date(call.integer(0));
  SyscallResult answer = sleep_for_span(call, call.machine.instant_of(time, is_date) - call.now());
  answer.waits.ends_at_date = is_date;
  return answer;
}

/// The kernel would go on with a timed wait on the real clock.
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
