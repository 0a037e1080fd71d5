#include "host/syscalls/identity.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

constexpr pid_t kFirstLastingId = 5'000'000;  // Linux has at most 2^22 ids
constexpr std::uint32_t kIds = 1'000'000'000;

/// Hearsay is the parent of each node. With the id 1, a node would take itself for an orphan.
constexpr pid_t kIdOfHearsay = kFirstLastingId + kIds;

/// The C library cancels threads with signals of its own. Their handlers ignore a signal unless its sender is
/// what getpid returns.
SyscallResult on_getpid(Syscall& call) {
  return SyscallResult::give(std::exchange(call.thread.asks_for_sender, false) ? getpid()
                                                                               : call.process.shown_id);
}

SyscallResult on_getppid(Syscall& call) {
  const auto& all = call.machine.processes;
  const auto parent = std::ranges::find(all, call.process.parent(), &Process::id);
  if (parent != all.end()) return SyscallResult::give((*parent)->shown_id);
  if (call.machine.container) return SyscallResult::give(call.process.shown_id == 1 ? 0 : 1);
  return call.machine.holds_signals ? SyscallResult::give(kIdOfHearsay) : SyscallResult::go_on();
}

/// For calls that have only numbers as arguments, and a process id as the first one.
SyscallResult on_call_about_process(Syscall& call) {
  const pid_t process = real_id(call.machine, call.integer(0));
  if (process == call.integer(0)) return SyscallResult::go_on();
  return answer_of(syscall(call.number(), process));
}

/// A node leads its process group from the start.
SyscallResult on_setpgid(Syscall& call) {
  const auto is_lasting = [&](int which) {
    return real_id(call.machine, call.integer(which)) != call.integer(which);
  };
  return is_lasting(0) || is_lasting(1) ? SyscallResult::give(0) : SyscallResult::go_on();
}

SyscallResult on_priority(Syscall& call) {
  const pid_t process = real_id(call.machine, call.integer(1));
  if (process == call.integer(1) || call.integer(0) != PRIO_PROCESS) return SyscallResult::go_on();
  return answer_of(syscall(call.number(), PRIO_PROCESS, process, call.integer(2)));
}

SyscallResult on_prlimit(Syscall& call) {
  const pid_t process = real_id(call.machine, call.integer(0));
  if (process == call.integer(0)) return SyscallResult::go_on();
  const auto wanted = call.get<rlimit>(2);
  rlimit old = {};
  const SyscallResult answer = answer_of(
      syscall(SYS_prlimit64, process, call.integer(1), call.argument(2) == 0 ? nullptr : &wanted, &old));
  call.put(3, old);
  return answer;
}

}  // namespace

/// Without `holds_signals`, a signal that we send for a thread could end the very call that sends it.
void give_lasting_id(const Machine& machine, Process& process) {
  if (machine.container && !machine.container->has_init && !machine.is_client && process.parent() == 0)
    process.shown_id = 1;
  else if (machine.holds_signals && process.shown_id == process.id())
    process.shown_id = kFirstLastingId + static_cast<pid_t>(process.draw()[0] % kIds);
}

bool is_lasting_id(pid_t id) { return id >= kFirstLastingId; }

pid_t real_id(const Machine& machine, pid_t id) {
  for (const auto& process : machine.processes)
    if (process->shown_id == id || process->shown_id == -id) return id < 0 ? -process->id() : process->id();
  return id == kIdOfHearsay && !machine.container ? getpid() : id;
}

std::string real_path(const Machine& machine, const std::string& path) {
  constexpr std::string_view kProc = "/proc/";
  if (!path.starts_with(kProc)) return path;
  char* rest = nullptr;
  const auto id = static_cast<pid_t>(std::strtol(path.c_str() + kProc.size(), &rest, 10));
  return id < kFirstLastingId && !(id == 1 && machine.container)
             ? path
             : fmt::format("/proc/{}{}", real_id(machine, id), rest);
}

void note_sender(Machine& machine, pid_t thread, int signal) {
  constexpr int kCancel = 32;
  constexpr int kSetId = 33;
  for (const auto& each : machine.threads)
    if (each->id == thread && !each->process->is_go && (signal == kCancel || signal == kSetId))
      each->asks_for_sender = true;
}

SyscallFamily identity_calls() {
  const TrapCondition of_another = {0, {0}, true};
  return {{HEARSAY_CALL(getpid), on_getpid},
          {HEARSAY_CALL(getppid), on_getppid},
          {HEARSAY_CALL(getpgid), on_call_about_process, of_another},
          {HEARSAY_CALL(getsid), on_call_about_process, of_another},
          {HEARSAY_CALL(sched_getscheduler), on_call_about_process, of_another},
          {HEARSAY_CALL(setpgid), on_setpgid},
          {HEARSAY_CALL(getpriority), on_priority},
          {HEARSAY_CALL(setpriority), on_priority},
          {HEARSAY_CALL(prlimit64), on_prlimit, of_another}};
}

}  // namespace hearsay::host
