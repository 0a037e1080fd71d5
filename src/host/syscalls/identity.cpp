#include "host/syscalls/identity.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "host/proc.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

// An alias is a made-up process id that `getpid` returns instead of the kernel's. Random aliases lie above
// all real ids, which Linux limits to 2^22.
constexpr pid_t kFirstAlias = 5'000'000;
constexpr std::uint32_t kAliases = kAliasOfHearsay - kFirstAlias;
constexpr pid_t kNoProcess = kAliasOfHearsay + 1;

/// Handles `getpid`, which normally returns `Process::shown_id`. There is one exception. The C library uses
/// internal signals, for example to cancel threads, and their handlers ignore a signal unless its sender
/// equals `getpid()`. So after Hearsay has sent such a signal on behalf of the process, the thread's next
/// `getpid` returns the sender id in that signal: Hearsay's id, or 0 if Hearsay is outside the node's PID
/// namespace.
SyscallResult on_getpid(Syscall& call) {
  if (!std::exchange(call.thread.asks_for_sender, false)) return SyscallResult::give(call.process.shown_id);
  return SyscallResult::give(call.machine.process_table != nullptr ? 0 : getpid());
}

SyscallResult on_getppid(Syscall& call) {
  const auto& all = call.machine.processes;
  const auto parent = std::ranges::find(all, call.process.parent(), &Process::id);
  if (parent != all.end()) return SyscallResult::give((*parent)->shown_id);
  if (call.machine.container) return SyscallResult::give(call.process.shown_id == 1 ? 0 : 1);
  const bool is_adopted = call.machine.process_table != nullptr && call.process.parent() != 0;
  return is_adopted ? SyscallResult::go_on() : SyscallResult::give(kAliasOfHearsay);
}

/// Handles calls whose only argument is a process id, which may be an alias.
SyscallResult on_call_about_process(Syscall& call) {
  if (!is_alias(call.machine, call.integer(0))) return SyscallResult::go_on();
  const pid_t process = real_id(call.machine, call.integer(0));
  if (call.number() == SYS_getpgid && call.machine.process_table != nullptr)
    return SyscallResult::give(status_of(process).local_group);
  return syscall_result_of(syscall(call.number(), process));
}

/// Handles `setpgid`. If an argument is an alias, which the kernel does not know, the call succeeds without
/// effect, since a node already leads its own process group.
SyscallResult on_setpgid(Syscall& call) {
  return is_alias(call.machine, call.integer(0)) || is_alias(call.machine, call.integer(1))
             ? SyscallResult::give(0)
             : SyscallResult::go_on();
}

SyscallResult on_priority(Syscall& call) {
  if (call.integer(0) != PRIO_PROCESS || !is_alias(call.machine, call.integer(1)))
    return SyscallResult::go_on();
  return syscall_result_of(
      syscall(call.number(), PRIO_PROCESS, real_id(call.machine, call.integer(1)), call.integer(2)));
}

SyscallResult on_prlimit(Syscall& call) {
  if (!is_alias(call.machine, call.integer(0))) return SyscallResult::go_on();
  const pid_t process = real_id(call.machine, call.integer(0));
  const auto wanted = call.get<rlimit>(2);
  rlimit old = {};
  const SyscallResult answer = syscall_result_of(
      syscall(SYS_prlimit64, process, call.integer(1), call.argument(2) == 0 ? nullptr : &wanted, &old));
  call.put(3, old);
  return answer;
}

}  // namespace

/// Gives a container's first process the alias 1, and gives other programs a random alias if the machine has
/// no PID namespace. Hearsay must send the signals that name an alias. So there is no random alias if the
/// kernel lets a signal interrupt an intercepted call (`!defers_signals`), since it could interrupt the very
/// call that requested it. The random number is drawn even with a PID namespace, so that the program's later
/// random numbers do not depend on whether the real machine allows one.
void give_alias(const Machine& machine, Process& process) {
  if (std::exchange(process.has_run_program, true)) return;
  if (machine.container && !machine.container->has_init && !machine.is_client && process.parent() == 0) {
    process.shown_id = 1;
  } else if (machine.defers_signals) {
    const pid_t alias = kFirstAlias + static_cast<pid_t>(process.draw()[0] % kAliases);
    if (machine.process_table == nullptr) process.shown_id = alias;
  }
}

std::vector<Process*> processes_of_node(const Machine& machine) {
  const Machine* const server = machine.server();
  std::vector<Process*> all = server != nullptr ? processes_of_node(*server) : std::vector<Process*>();
  for (const auto& process : machine.processes) all.push_back(process.get());
  return all;
}

bool is_alias(const Machine& machine, pid_t id) {
  return id == kAliasOfHearsay || std::ranges::any_of(processes_of_node(machine), [id](const Process* each) {
           return each->shown_id != each->local_id && (each->shown_id == id || -each->shown_id == id);
         });
}

pid_t real_id(const Machine& machine, pid_t id) {
  const auto is_named = [id](pid_t other) { return other == id || -other == id; };
  const pid_t sign = id < 0 ? -1 : 1;
  if (id == 0) return 0;
  if (id == kAliasOfHearsay && !machine.container) return getpid();
  for (const Process* const process : processes_of_node(machine))
    if (is_named(process->shown_id) || is_named(process->local_id)) return sign * process->id();
  if (machine.process_table == nullptr) return id;
  for (const pid_t zombie : machine.ended)
    if (is_named(status_of(zombie).local_id)) return sign * zombie;
  return sign * kNoProcess;
}

pid_t real_thread_id(const Machine& machine, pid_t id) {
  if (machine.process_table == nullptr) return id;
  const auto found = std::ranges::find(machine.threads, id, &Thread::local_id);
  return found != machine.threads.end() ? (*found)->id : kNoProcess;
}

pid_t local_id_of(const Machine& machine, pid_t real) {
  if (machine.process_table == nullptr) return real;
  const auto found = std::ranges::find(machine.processes, real, &Process::id);
  return found != machine.processes.end() ? (*found)->local_id : status_of(real).local_id;
}

std::string real_path(const Machine& machine, const std::string& path) {
  constexpr std::string_view kProc = "/proc/";
  if (!path.starts_with(kProc)) return path;
  char* rest = nullptr;
  const auto id = static_cast<pid_t>(std::strtol(path.c_str() + kProc.size(), &rest, 10));
  return id > 0 && is_alias(machine, id) ? fmt::format("/proc/{}{}", real_id(machine, id), rest) : path;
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
