// Emulates alarms, POSIX timers and timerfds. They are kept in `Machine::timers`, and the kernel never sees
// them.

#include "host/syscalls/timers.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <climits>
#include <csignal>
#include <utility>

#include "base/check.hpp"
#include "host/proc.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// The first id of an emulated POSIX timer. Lower ids are left to the kernel, which numbers CPU-time timers
/// from 0.
constexpr int kFirstTimerId = 1 << 20;

/// Whether timers on `clock` are emulated. The others are left to the kernel, which runs CPU-time timers and
/// refuses the rest.
bool has_virtual_timers(clockid_t clock) {
  return std::ranges::contains(std::array{CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME,
                                          CLOCK_REALTIME_ALARM, CLOCK_BOOTTIME_ALARM, CLOCK_TAI},
                               clock);
}

bool is_valid_setting(const itimerspec& setting) {
  return is_valid(setting.it_value) && is_valid(setting.it_interval);
}

bool is_signal_pending(const Timer& timer) {
  return (status_of(timer.thread != 0 ? timer.thread : timer.process->id()).pending &
          signal_bit(timer.signal)) != 0;
}

/// Sends the signal of an expired timer. A POSIX timer has at most one signal pending, and counts further
/// expirations as overruns.
void send_timer_signal(Timer& timer, std::int64_t expirations) {
  const pid_t process = timer.process->id();
  if (timer.id == 0) return static_cast<void>(kill(process, SIGALRM));
  timer.overruns = static_cast<int>(
      std::min<std::int64_t>(expirations + (timer.is_queued ? timer.overruns : -1), INT_MAX));
  if (std::exchange(timer.is_queued, true)) return;
  siginfo_t info = {};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  info.si_timerid = timer.id;
  info.si_overrun = timer.overruns;
  info.si_value = std::bit_cast<sigval>(timer.value);
  if (timer.thread != 0)
    syscall(SYS_rt_tgsigqueueinfo, process, timer.thread, timer.signal, &info);
  else
    syscall(SYS_rt_sigqueueinfo, process, timer.signal, &info);
}

itimerspec setting_of(const Syscall& call, const Timer& timer) {
  const Nanos left = timer.at == kForever ? 0 : std::max<Nanos>(timer.at - call.now(), 1);
  return {timespec_of(timer.every), timespec_of(left)};
}

/// Sets `timer` from the `itimerspec` in argument number `wanted`, and writes its old setting to the next
/// argument.
SyscallResult set_timer(Syscall& call, Timer& timer, int wanted, bool is_absolute) {
  const auto setting = call.get<itimerspec>(wanted);
  if (call.argument(wanted) == 0 || !is_valid_setting(setting)) return SyscallResult::give(-EINVAL);
  call.put(wanted + 1, setting_of(call, timer));
  timer.every = nanos(setting.it_interval);
  timer.at = is_absolute ? std::max<Nanos>(call.machine.instant_of(setting.it_value, timer.shows_date), 0)
                         : call.after(nanos(setting.it_value));
  timer.is_set_to_date = is_absolute && timer.shows_date;
  if (nanos(setting.it_value) == 0) timer.at = kForever;
  return SyscallResult::give(0);
}

// ---- The alarm of a process.

Timer* timer_with_id(const Syscall& call, int id) {
  const auto is_it = [&](const Timer& timer) { return timer.process == &call.process && timer.id == id; };
  const auto found = std::ranges::find_if(call.machine.timers, is_it);
  return found == call.machine.timers.end() ? nullptr : &*found;
}

Timer& alarm_of(const Syscall& call) {
  if (Timer* timer = timer_with_id(call, 0)) return *timer;
  return call.machine.timers.emplace_back(Timer{.process = &call.process, .signal = SIGALRM});
}

itimerval interval_of(const Syscall& call, const Timer& timer) {
  const Nanos left = nanos(setting_of(call, timer).it_value);
  return {timeval_of(timer.every), timeval_of(left == 0 ? 0 : std::max<Nanos>(left, 1000))};
}

/// Returns the seconds that were left on the previous alarm: rounded to the nearest, but never down to 0.
SyscallResult on_alarm(Syscall& call) {
  Timer& timer = alarm_of(call);
  const Nanos left = nanos(setting_of(call, timer).it_value);
  const auto seconds = static_cast<std::uint32_t>(call.argument(0));
  timer.at = seconds == 0 ? kForever : call.after(seconds * kNanosInSecond);
  timer.every = 0;
  return SyscallResult::give(left == 0 ? 0
                                       : std::max<Nanos>((left + kNanosInSecond / 2) / kNanosInSecond, 1));
}

SyscallResult on_setitimer(Syscall& call) {
  const auto setting = call.get<itimerval>(1);
  for (const timeval& time : {setting.it_value, setting.it_interval})
    if (time.tv_sec < 0 || time.tv_usec < 0 || time.tv_usec >= 1'000'000) return SyscallResult::give(-EINVAL);
  Timer& timer = alarm_of(call);
  call.put(2, interval_of(call, timer));
  const bool is_off = nanos(setting.it_value) == 0;
  timer.at = is_off ? kForever : call.after(nanos(setting.it_value));
  timer.every = is_off ? 0 : nanos(setting.it_interval);
  return SyscallResult::give(0);
}

SyscallResult on_getitimer(Syscall& call) {
  call.put(1, interval_of(call, alarm_of(call)));
  return SyscallResult::give(0);
}

// ---- POSIX timers.

SyscallResult on_timer_create(Syscall& call) {
  struct Event {  // The first fields of `sigevent`.
    std::uint64_t value;
    int signal;
    int notify;
    pid_t thread;
  };
  if (!has_virtual_timers(call.integer(0))) return SyscallResult::go_on();
  int id = kFirstTimerId;
  while (timer_with_id(call, id) != nullptr) ++id;
  const Event event = call.argument(1) == 0 ? Event{static_cast<std::uint64_t>(id), SIGALRM, SIGEV_SIGNAL, 0}
                                            : call.get<Event>(1);
  const bool sends = event.notify != SIGEV_NONE;
  if (!std::ranges::contains(std::array<int, 4>{SIGEV_SIGNAL, SIGEV_NONE, SIGEV_THREAD, SIGEV_THREAD_ID},
                             event.notify) ||
      (sends && (event.signal <= 0 || event.signal >= NSIG)))
    return SyscallResult::give(-EINVAL);
  if (call.argument(2) == 0) return SyscallResult::give(-EFAULT);
  call.machine.timers.push_back(
      {.process = &call.process,
       .id = id,
       .shows_date = shows_date(call.integer(0)),
       .signal = sends ? event.signal : 0,
       .thread = event.notify == SIGEV_THREAD_ID ? real_thread_id(call.machine, event.thread) : 0,
       .value = event.value});
  call.put(2, id);
  return SyscallResult::give(0);
}

SyscallResult on_posix_timer(Syscall& call) {
  Timer* timer = call.integer(0) >= kFirstTimerId ? timer_with_id(call, call.integer(0)) : nullptr;
  if (timer == nullptr) return SyscallResult::go_on();
  switch (call.number()) {
    case SYS_timer_settime:
      return set_timer(call, *timer, 2, (call.argument(1) & TIMER_ABSTIME) != 0);
    case SYS_timer_getoverrun:
      return SyscallResult::give(timer->overruns);
    case SYS_timer_gettime:
      if (call.argument(1) == 0) return SyscallResult::give(-EFAULT);
      call.put(1, setting_of(call, *timer));
      break;
    default:
      call.machine.timers.erase(call.machine.timers.begin() + (timer - call.machine.timers.data()));
  }
  return SyscallResult::give(0);
}

// ---- Timerfds.

SyscallResult on_timerfd_create(Syscall& call) {
  if (!has_virtual_timers(call.integer(0)) || call.integer(0) == CLOCK_TAI ||
      (call.integer(1) & ~(TFD_CLOEXEC | TFD_NONBLOCK)) != 0)
    return SyscallResult::give(-EINVAL);
  const auto file =
      std::make_shared<File>(File{TimerFile{}, Descriptor(eventfd(0, call.integer(1) | EFD_CLOEXEC))});
  const int descriptor = call.add_file(file, call.integer(1));
  call.machine.timers.push_back({.file = file, .shows_date = shows_date(call.integer(0))});
  return SyscallResult::give(descriptor);
}

SyscallResult on_timerfd(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->is<TimerFile>()) return SyscallResult::go_on();
  const auto found =
      std::ranges::find(call.machine.timers, file, [](const Timer& each) { return each.file.lock(); });
  HEARSAY_CHECK(found != call.machine.timers.end(), "an open timerfd has no virtual timer");
  Timer& timer = *found;
  const bool only_reads = call.number() == SYS_timerfd_gettime;
  if (call.argument(only_reads ? 1 : 2) == 0) return SyscallResult::give(-EFAULT);
  if (only_reads) {
    call.put(1, setting_of(call, timer));
    return SyscallResult::give(0);
  }
  if ((call.integer(1) & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) != 0 ||
      !is_valid_setting(call.get<itimerspec>(2)))
    return SyscallResult::give(-EINVAL);
  const bool was_cancelled = take_expirations(*file);
  const SyscallResult answer = set_timer(call, timer, 2, (call.argument(1) & TFD_TIMER_ABSTIME) != 0);
  timer.cancels = timer.is_set_to_date && (call.argument(1) & TFD_TIMER_CANCEL_ON_SET) != 0;
  return was_cancelled && timer.cancels && timer.at != kForever ? SyscallResult::give(-ECANCELED) : answer;
}

}  // namespace

bool take_expirations(File& timer) {
  pollfd expired = {timer.ours.number(), POLLIN, 0};
  if (eventfd_t count = 0; poll(&expired, 1, 0) > 0) eventfd_read(expired.fd, &count);
  return std::exchange(timer.as<TimerFile>().is_cancelled, false);
}

void step_timers(Machine& machine, Nanos step) {
  for (Timer& timer : machine.timers) {
    if (timer.is_set_to_date && timer.at != kForever) timer.at -= step;
    if (const std::shared_ptr<File> file = timer.file.lock(); file && timer.cancels) {
      file->as<TimerFile>().is_cancelled = true;
      eventfd_write(file->ours.number(), 1);
    }
  }
}

void fire_timers(Machine& machine) {
  std::erase_if(machine.timers,
                [](const Timer& timer) { return timer.process == nullptr && timer.file.expired(); });
  // Timers may share a signal, so check which signals are pending before any timer sends one.
  for (Timer& timer : machine.timers) timer.is_queued = timer.is_queued && is_signal_pending(timer);
  for (Timer& timer : machine.timers) {
    if (timer.at > machine.now) continue;
    const std::int64_t expirations = timer.every == 0 ? 1 : 1 + (machine.now - timer.at) / timer.every;
    timer.at = timer.every == 0 ? kForever : later(timer.at + (expirations - 1) * timer.every, timer.every);
    if (const std::shared_ptr<File> file = timer.file.lock())
      eventfd_write(file->ours.number(), static_cast<eventfd_t>(expirations));
    if (timer.signal == 0) continue;
    send_timer_signal(timer, expirations);
    machine.signalled();
  }
}

SyscallFamily timer_calls() {
  const TrapCondition of_real_time = {0, {ITIMER_REAL}};
  return {{HEARSAY_CALL(alarm), on_alarm},
          {HEARSAY_CALL(setitimer), on_setitimer, of_real_time},
          {HEARSAY_CALL(getitimer), on_getitimer, of_real_time},
          {HEARSAY_CALL(timer_create), on_timer_create},
          {HEARSAY_CALL(timer_settime), on_posix_timer},
          {HEARSAY_CALL(timer_gettime), on_posix_timer},
          {HEARSAY_CALL(timer_getoverrun), on_posix_timer},
          {HEARSAY_CALL(timer_delete), on_posix_timer},
          {HEARSAY_CALL(timerfd_create), on_timerfd_create},
          {HEARSAY_CALL(timerfd_settime), on_timerfd},
          {HEARSAY_CALL(timerfd_gettime), on_timerfd}};
}

}  // namespace hearsay::host
