// Calls that send signals, or wait for them. The kernel keeps and delivers signals; we only decide when.

#include <fcntl.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "host/syscalls/files.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

bool is_outside_of_container(const Syscall& call, pid_t process) {
  const Machine& machine = call.machine;
  if (!machine.container || process == 0 || call.number() == SYS_pidfd_send_signal) return false;
  if (call.number() == SYS_tkill)
    return !std::ranges::contains(machine.threads, call.integer(0), &Thread::id);
  return std::ranges::none_of(machine.processes, [process](const auto& each) {
    return each->id() == process || -each->id() == process;
  });
}

/// If the call names a process by an id that the kernel does not know, we send the signal.
SyscallResult on_kill(Syscall& call) {
  call.machine.signalled();
  const pid_t process = real_id(call.machine, call.integer(0));
  if (is_outside_of_container(call, process) || is_lasting_id(process)) {
    const auto& of_server = call.machine.process_of_server;
    const pid_t other = of_server && call.number() == SYS_kill ? of_server(call.integer(0)) : 0;
    return other > 0 ? answer_of(kill(other, call.integer(1))) : SyscallResult::give(-ESRCH);
  }
  if (process == call.integer(0) || call.number() == SYS_tkill || call.number() == SYS_pidfd_send_signal)
    return SyscallResult::go_on();
  if (call.number() == SYS_kill) return answer_of(kill(process, call.integer(1)));
  if (call.number() == SYS_tgkill) {
    note_sender(call.machine, call.integer(1), call.integer(2));
    return answer_of(tgkill(process, call.integer(1), call.integer(2)));
  }
  const bool is_to_thread = call.number() == SYS_rt_tgsigqueueinfo;
  auto info = call.get<siginfo_t>(is_to_thread ? 3 : 2);
  return answer_of(is_to_thread
                       ? syscall(SYS_rt_tgsigqueueinfo, process, call.integer(1), call.integer(2), &info)
                       : syscall(SYS_rt_sigqueueinfo, process, call.integer(1), &info));
}

SyscallResult on_pause(Syscall& call) { return call.wait_for({}, kForever); }

/// The call has a mask of its own, so it ends for other signals than those that wake its thread.
SyscallResult on_sigsuspend(Syscall& asked) {
  const auto attempt = [](Syscall& call) -> std::optional<SyscallResult> {
    if ((call.pending_signals() & ~call.get<std::uint64_t>(0)) == 0) return {};
    return SyscallResult::go_on();
  };
  return asked.wait_for(
      {.attempt = attempt, .on_signal = [](Syscall&) { return std::optional<SyscallResult>(); }}, kForever);
}

SyscallResult on_sigtimedwait(Syscall& asked) {
  const auto attempt = [](Syscall& call) -> std::optional<SyscallResult> {
    if ((call.pending_signals() & call.get<std::uint64_t>(0)) == 0) return {};
    return SyscallResult::go_on();
  };
  const auto timeout = asked.get<timespec>(2);
  if (!is_valid(timeout)) return SyscallResult::give(-EINVAL);
  return asked.wait_for(
      {.attempt = attempt, .on_timeout = [](Syscall&) { return SyscallResult::give(-EAGAIN); }},
      asked.argument(2) == 0 ? kForever : nanos(timeout));
}

/// A signalfd shows the signals of the process that reads it, whoever made it.
SyscallResult on_signalfd(Syscall& call) {
  const auto signals = call.get<std::uint64_t>(1);
  const int flags = call.number() == SYS_signalfd4 ? call.integer(3) : 0;
  const bool is_new = call.integer(0) == -1;
  const SyscallResult answer =
      is_new ? give_file(call, File::Kind::signals,
                         Descriptor(syscall(SYS_signalfd4, -1, &signals, sizeof signals, flags | O_CLOEXEC)),
                         flags)
             : SyscallResult::go_on();
  const std::shared_ptr<File> file =
      call.process.files.known(is_new ? static_cast<int>(answer.result) : call.integer(0));
  if (file && file->kind == File::Kind::signals) file->signals = signals;
  return answer;
}

}  // namespace

SyscallFamily signal_calls() {
  return {{HEARSAY_CALL(kill), on_kill},
          {HEARSAY_CALL(tkill), on_kill},
          {HEARSAY_CALL(tgkill), on_kill},
          {HEARSAY_CALL(rt_sigqueueinfo), on_kill},
          {HEARSAY_CALL(rt_tgsigqueueinfo), on_kill},
          {HEARSAY_CALL(pidfd_send_signal), on_kill},
          {HEARSAY_CALL(pause), on_pause},
          {HEARSAY_CALL(rt_sigsuspend), on_sigsuspend},
          {HEARSAY_CALL(rt_sigtimedwait), on_sigtimedwait},
          {HEARSAY_CALL(signalfd), on_signalfd},
          {HEARSAY_CALL(signalfd4), on_signalfd}};
}

}  // namespace hearsay::host
