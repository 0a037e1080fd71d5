// Handlers for the calls that send signals or wait for them. The kernel queues and delivers the signals, and
// the host only decides when.

#include <fcntl.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <filesystem>
#include <vector>

#include "base/units.hpp"
#include "host/proc.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// Whether the thread or process with the real id `id` belongs to the node. Its ancestors are checked, too,
/// since in real time a child is unknown until its first trapped call.
bool belongs_to_node(const std::vector<Process*>& processes, pid_t id) {
  for (; id > 1; id = status_of(id).parent)
    if (std::ranges::contains(processes, id, &Process::id) ||
        std::ranges::contains(processes, status_of(id).process, &Process::id))
      return true;
  return false;
}

/// Whether `target` belongs to the node. Without a PID namespace, the kernel would deliver the signal to any
/// process of the user. `target` is a real id in the form that `kill` takes, but not -1.
bool may_signal(const Syscall& call, pid_t target) {
  const std::vector<Process*> processes = processes_of_node(call.machine);
  if (target > 0) return belongs_to_node(processes, target);
  if (target == 0) target = -getpgid(call.process.id());
  const auto is_member = [target](const Process* each) { return -getpgid(each->id()) == target; };
  return target != -getpgrp() && target != INT_MIN &&
         (std::ranges::any_of(processes, is_member) || belongs_to_node(processes, -target));
}

/// Emulates `kill(-1, ...)` without a PID namespace.
SyscallResult signal_whole_node(const Syscall& call) {
  int result = -ESRCH;
  for (const Process* const process : processes_of_node(call.machine))
    if (process != &call.process && kill(process->id(), call.integer(1)) == 0) result = 0;
  return SyscallResult::give(result);
}

/// Returns the process that the call's first argument refers to, which is a pidfd or a directory /proc/ID.
/// Returns 0 for any other file, and -1 for a reaped process.
pid_t process_of_descriptor(const Syscall& call) {
  if (const long process = file_info(call.process.id(), call.integer(0), "Pid:", 10))
    return static_cast<pid_t>(process);
  std::error_code error;
  const auto path = std::filesystem::read_symlink(path_of_file(call.process.id(), call.integer(0)), error);
  return parse_number<pid_t>(path.filename().native()).value_or(0);
}

/// Sends the signal on behalf of the caller, which has named `process` by an alias: a made-up id that Hearsay
/// returns from `getpid`, and that the kernel does not know.
SyscallResult signal_on_behalf(Syscall& call, pid_t process) {
  if (call.number() == SYS_kill) return syscall_result_of(kill(process, call.integer(1)));
  if (call.number() == SYS_rt_sigqueueinfo) {
    auto info = call.get<siginfo_t>(2);
    return syscall_result_of(syscall(SYS_rt_sigqueueinfo, process, call.integer(1), &info));
  }
  const pid_t thread = real_thread_id(call.machine, call.integer(1));
  if (call.number() == SYS_tgkill) {
    note_sender(call.machine, thread, call.integer(2));
    return syscall_result_of(tgkill(process, thread, call.integer(2)));
  }
  auto info = call.get<siginfo_t>(3);
  return syscall_result_of(syscall(SYS_rt_tgsigqueueinfo, process, thread, call.integer(2), &info));
}

/// Handles all calls that send a signal. No signal leaves the node: other processes appear not to exist.
/// Hearsay, the node's parent, appears to exist but ignores signals, like init.
SyscallResult on_kill(Syscall& call) {
  Machine& machine = call.machine;
  machine.signalled();
  if (Machine* const server = machine.server()) server->signalled();
  const bool is_confined = machine.process_table != nullptr;
  if (call.number() == SYS_pidfd_send_signal) {
    const pid_t process = process_of_descriptor(call);
    return process <= 0 || (process != getpid() && (is_confined || may_signal(call, process)))
               ? SyscallResult::go_on()
               : SyscallResult::give(-ESRCH);
  }
  const pid_t named = call.integer(0);
  if (named == kAliasOfHearsay) return SyscallResult::give(0);
  if (named == -1)
    return is_confined || call.number() != SYS_kill ? SyscallResult::go_on() : signal_whole_node(call);
  if (call.number() != SYS_tkill && is_alias(machine, named))
    return signal_on_behalf(call, real_id(machine, named));
  return is_confined || may_signal(call, named) ? SyscallResult::go_on() : SyscallResult::give(-ESRCH);
}

SyscallResult on_pause(Syscall& call) { return call.wait_for({}, kForever); }

/// Blocks a `sigsuspend` until a signal is pending that the call's mask does not block. `Thread::has_signal`
/// cannot be used for that, since it is based on the thread's usual mask.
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

/// Records the mask of a signalfd. Hearsay can create the file for the process, since a signalfd reports the
/// signals of its reader, whoever created it.
SyscallResult on_signalfd(Syscall& call) {
  const auto signals = call.get<std::uint64_t>(1);
  const int flags = call.number() == SYS_signalfd4 ? call.integer(3) : 0;
  const bool is_new = call.integer(0) == -1;
  const SyscallResult answer =
      is_new ? give_file(call, SignalFile{},
                         Descriptor(syscall(SYS_signalfd4, -1, &signals, sizeof signals, flags | O_CLOEXEC)),
                         flags)
             : SyscallResult::go_on();
  const std::shared_ptr<File> file =
      call.process.files.known(is_new ? static_cast<int>(answer.result) : call.integer(0));
  if (auto* const signalfd = file_as<SignalFile>(file)) signalfd->signals = signals;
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
