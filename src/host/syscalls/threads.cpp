// Handlers for the calls that start and end threads and programs, or wait for a child.

#include "host/syscalls/threads.hpp"

#include <linux/sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "host/build.hpp"
#include "host/disk.hpp"
#include "host/filter.hpp"
#include "host/go_runtime.hpp"
#include "host/net/stack.hpp"
#include "host/proc.hpp"
#include "host/python_runtime.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

SyscallResult on_first_call(Syscall&) { return SyscallResult::go_on(); }

SyscallResult on_clone(Syscall& call) {
  std::uint64_t flags = call.number() == SYS_vfork ? CLONE_VFORK : 0;
  if (call.number() == SYS_clone) flags = call.argument(0);
  if (call.number() == SYS_clone3) flags = call.get<std::uint64_t>(0);
  return {.kind = SyscallResult::Kind::fork, .result = static_cast<std::int64_t>(flags)};
}

SyscallResult on_execve(Syscall& call) {
  call.now();  // Save the process's time in the machine, since `execve` discards the process's clock.
  if (const int path = call.number() == SYS_execveat ? 1 : 0; call.machine.disk != nullptr && watches_build())
    note_execution(call.machine.disk->directory(),
                   absolute_path(call, named_path(call, path - 1, path, true)));
  call.process.calls_exec();
  return SyscallResult::go_on();
}

SyscallResult on_thread_exit(Syscall& call) {
  call.now();
  if (call.number() == SYS_exit_group && !call.machine.is_client) {
    call.process.exiting = program_of(call.process.id());
    if (is_python(call.process.exiting))
      call.process.is_deliberate = call.integer(0) != 1 || is_in_sys_exit(call.thread, call.machine.now);
  }
  return {.kind = call.number() == SYS_exit ? SyscallResult::Kind::exit : SyscallResult::Kind::exit_all};
}

/// Refuses to attach with `ptrace`, as containers do. A thread in a trapped call cannot stop for a tracer,
/// which would then wait forever. LeakSanitizer is such a tracer.
SyscallResult on_ptrace(Syscall& call) {
  if (call.machine.network != nullptr)
    call.machine.network->note_unsupported("ptrace, as the sanitizers' check for leaks needs it");
  return SyscallResult::give(-EPERM);
}

/// Returns the id, in the node's PID namespace, of the child that the call waits for. A value below -1 names
/// a process group, and 0 or -1 means any child.
pid_t awaited_child(const Syscall& call) {
  constexpr int kByDescriptor = 3;  // P_PIDFD
  if (call.number() == SYS_wait4) return call.integer(0);
  if (call.integer(0) == kByDescriptor)
    return local_id_of(call.machine,
                       static_cast<pid_t>(file_info(call.process.id(), call.integer(1), "Pid:", 10)));
  return call.integer(0) == P_PID ? call.integer(1) : 0;
}

SyscallResult on_wait(Syscall& call) {
  return call.wait_for({.attempt = go_on_if_child_ended, .on_timeout = no_child_has_ended},
                       (options_of_wait(call) & WNOHANG) != 0 ? 0 : kForever);
}

/// Reports a constant number of CPUs, so that runs do not depend on the real machine. It is one, since a
/// node's threads run one at a time and more of them would not help. Go may get more: see `processors_of_go`.
SyscallResult on_sched_getaffinity(Syscall& call) {
  const int count = call.process.is_go ? processors_of_go(call.machine) : 1;
  const std::uint64_t processors = (std::uint64_t{1} << count) - 1;
  if (call.argument(1) < sizeof processors) return SyscallResult::go_on();
  call.put(2, processors);
  return SyscallResult::give(sizeof processors);
}

}  // namespace

int options_of_wait(const Syscall& call) { return call.integer(call.number() == SYS_wait4 ? 2 : 3); }

std::optional<SyscallResult> go_on_if_child_ended(Syscall& call) {
  std::vector<pid_t> children = children_of(call.process.id());
  std::erase_if(children, [&, meant = awaited_child(call)](pid_t child) {
    return meant > 0 ? local_id_of(call.machine, child) != meant
                     : meant < -1 && -status_of(child).local_group != meant;
  });
  const auto has_ended = [&](pid_t child) { return std::ranges::contains(call.machine.ended, child); };
  if (!children.empty() && std::ranges::none_of(children, has_ended)) return {};
  return SyscallResult::go_on();
}

SyscallResult no_child_has_ended(Syscall& call) {
  return call.number() == SYS_wait4 ? SyscallResult::give(0) : SyscallResult::go_on();
}

SyscallFamily thread_calls() {
  const TrapCondition unless_launching = {5, {kLaunchMark}, true};
  return {{HEARSAY_CALL(clone), on_clone},
          {HEARSAY_CALL(clone3), on_clone},
          {HEARSAY_CALL(fork), on_clone},
          {HEARSAY_CALL(vfork), on_clone},
          {HEARSAY_CALL(execve), on_execve, unless_launching},
          {HEARSAY_CALL(execveat), on_execve},
          {HEARSAY_CALL(exit), on_thread_exit},
          {HEARSAY_CALL(exit_group), on_thread_exit, unless_launching},
          {HEARSAY_CALL(wait4), on_wait},
          {HEARSAY_CALL(waitid), on_wait},
          {HEARSAY_CALL(ptrace), on_ptrace, {0, {PTRACE_ATTACH, PTRACE_SEIZE}}},
          {HEARSAY_CALL(sched_getaffinity), on_sched_getaffinity},
          // A new thread or program makes one of these calls first, so it is trapped before it does anything
          // else.
          {HEARSAY_CALL(first_of_program), on_first_call},
          {HEARSAY_CALL(set_robust_list), on_first_call},
          {HEARSAY_CALL(sigaltstack), on_first_call}};
}

}  // namespace hearsay::host
