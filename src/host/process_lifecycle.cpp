// The part of `Supervisor` that tracks the creation and exit of threads and processes, and their signals.

#include <sys/ioctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "host/disk.hpp"
#include "host/errors.hpp"
#include "host/next_call.hpp"
#include "host/process_table.hpp"
#include "host/python_runtime.hpp"
#include "host/supervisor.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/futex.hpp"
#include "host/syscalls/identity.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {

/// Registers a thread at its first trapped call, and its process if that is new, too.
Thread& Supervisor::add_thread(pid_t id) {
  // `pending_thread_` describes the `clone` that created this thread. It is unset only if
  // `handle_call_timeout` has given up waiting for the new thread's first call.
  const pid_t leader = !pending_thread_              ? status_of(id).process
                       : pending_thread_->is_process ? id
                                                     : pending_thread_->parent->id();
  auto& processes = machine_.processes;
  auto found = std::ranges::find(processes, leader, &Process::id);
  if (found == processes.end()) {
    const RandomKey randomness = machine_.randomness.with(processes.size() + machine_.ended_count);
    std::erase(machine_.ended, leader);  // Linux reuses process ids.
    const Process& parent = pending_thread_ ? *pending_thread_->parent : *processes.front();
    found = processes.insert(found, std::make_unique<Process>(leader, randomness, parent));
  }
  for (const auto& thread : machine_.threads)
    if (pending_thread_ && thread->id == pending_thread_->parent_thread) thread->vfork_child = id;
  pending_thread_.reset();
  machine_.threads.push_back(std::make_unique<Thread>(
      Thread{.id = id, .process = found->get(), .local_id = local_id_of(machine_, id)}));
  return *machine_.threads.back();
}

/// Sets up a process that has executed a new program. `execve` has ended its other threads and its POSIX
/// timers, so those are removed.
void Supervisor::begin_program(Thread& thread) {
  Process& process = *thread.process;
  if (!process.begin(machine_.date_of_boot)) return;
  if (machine_.on_program) machine_.on_program(process.id());
  if (machine_.disk != nullptr) note_program(machine_.disk->directory(), process.id());
  give_alias(machine_, process);
  std::erase_if(machine_.timers,
                [&](const Timer& timer) { return timer.process == &process && timer.id != 0; });
  for (std::size_t i = machine_.threads.size(); i-- > 0;)
    if (const Thread& other = *machine_.threads[i]; other.process == &process && &other != &thread)
      forget(other);
  wake_vforked(process);
  reserve_epoll_descriptor(Syscall(machine_, thread));
}

/// Waits until the exiting `thread` is gone. The kernel then changes the futex on which `pthread_join` waits,
/// so the waiters on changed futexes are woken.
void Supervisor::await_exit(Thread& thread) {
  Process& process = *thread.process;
  const auto has_ended = [&] {
    if (thread.id == process.id()) return status_of(thread.id).has_ended();
    return tgkill(process.id(), thread.id, 0) != 0;
  };
  await(thread, has_ended);
  const bool is_last = std::ranges::count(machine_.threads, &process, &Thread::process) == 1;
  if (is_last) await(thread, [&] { return process.wait_for_end(1); });
  forget(thread);
  wake_changed_futexes(machine_);
  if (is_last) forget_ended();
}

void Supervisor::forget(const Thread& thread) {
  if (spinner_ == &thread) spinner_ = nullptr;
  std::erase_if(machine_.threads, [&](const auto& each) { return each.get() == &thread; });
}

/// Records the exit of `process` in `Machine::ends`. A script may run thousands of tools that fail. So once
/// `kMany` exits are recorded, a child's exit is added only if none of them has the same status.
void Supervisor::note_end(Process& process) {
  constexpr std::size_t kMany = 32;
  if (machine_.is_client || !process.has_ended() || std::exchange(process.is_end_noted, true)) return;
  const auto parent = std::ranges::find(machine_.processes, process.parent(), &Process::id);
  const bool has_parent = parent != machine_.processes.end();
  if (has_parent) (*parent)->output.add_child(process.output, machine_.now);
  if (has_parent && (process.is_deliberate || is_python(process.exiting)))
    (*parent)->is_deliberate = process.is_deliberate;
  ProcessExit exit = ProcessExit::of_wait(wait_status_of(process.id()));
  const auto is_same = [&](const ProcessExit& other) { return other.words == exit.words; };
  if (has_parent &&
      (exit.has_status(0) || (machine_.ends.size() >= kMany && std::ranges::any_of(machine_.ends, is_same))))
    return;
  if (machine_.traces.begins != nullptr)
    exit.output = std::make_shared<LastOutput>(process.output.lines(machine_.now, process.last_caller));
  exit.program = process.exiting;
  exit.is_deliberate = process.is_deliberate;
  machine_.ends.push_back(std::move(exit));
}

void Supervisor::forget_ended() {
  auto& processes = machine_.processes;
  for (std::size_t i = processes.size(); i-- > 0;) {
    Process* const process = processes[i].get();
    if (!process->has_ended()) continue;
    note_end(*process);
    machine_.ended.push_back(process->id());
    ++machine_.ended_count;
    wake_vforked(*process);
    for (std::size_t each = machine_.threads.size(); each-- > 0;)
      if (machine_.threads[each]->process == process) forget(*machine_.threads[each]);
    std::erase_if(machine_.timers, [&](const Timer& timer) { return timer.process == process; });
    if (machine_.receives == process) machine_.receives = nullptr;
    if (last_process_ == process) last_process_ = nullptr;
    if (pending_thread_ && pending_thread_->parent == process) pending_thread_.reset();
    processes.erase(processes.begin() + static_cast<std::ptrdiff_t>(i));
    machine_.signalled();  // The parent gets SIGCHLD.
    ++events_;
  }
  reap_orphans();
}

/// Reaps orphans, as init would, and removes the reaped processes from `Machine::ended`. It checks only the
/// latest entries, since a parent may keep thousands of zombies.
void Supervisor::reap_orphans() {
  constexpr std::ptrdiff_t kLatest = 64;
  const auto is_gone = [this](pid_t process) {
    return process != first_process_ && reap_if_orphan(process, machine_.process_table);
  };
  std::vector<pid_t>& ended = machine_.ended;
  ended.erase(std::remove_if(ended.end() - std::min(kLatest, std::ssize(ended)), ended.end(), is_gone),
              ended.end());
}

/// Marks the thread that has created `child` with `vfork` as running again. That thread sleeps until this
/// particular child calls `execve` or ends.
void Supervisor::wake_vforked(const Process& child) {
  for (const auto& thread : machine_.threads)
    if (thread->state == Thread::State::vforked && thread->vfork_child == child.id()) {
      thread->state = Thread::State::running;
      overlapped_ = true;
    }
}

/// Waits until `thread` sleeps again or has left its trapped call, and returns its status. A signal briefly
/// wakes a thread in a trapped call, and a response that is sent during that moment could be lost.
ProcessStatus Supervisor::await_sleep(const Thread& thread) const {
  ProcessStatus status;
  await(thread, [&] {
    status = status_of(thread.id);
    if (listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_ID_VALID, &thread.call.id) != 0)
      status = {};
    return status.state != 'R';
  });
  return status;
}

/// Sets `Thread::has_signal` for each blocked thread. The kernel chooses which thread of a process gets a
/// signal. The chosen thread shows the state 'D' (uninterruptible sleep) in /proc until Hearsay completes its
/// intercepted system call.
void Supervisor::notice_signals() {
  machine_.has_new_signals = false;
  ++events_;
  for (const auto& thread : machine_.threads) {
    if (thread->state == Thread::State::running || thread->state == Thread::State::vforked) continue;
    const ProcessStatus status = await_sleep(*thread);
    thread->has_signal =
        status.state == 'D' && (status.pending & ~status.blocked & ~signal_bit(SIGSTOP)) != 0;
    if (!status.has_ended()) continue;
    const bool had_rest =
        thread->state == Thread::State::waiting && thread->wait.on_signal != nullptr && !thread->is_sysmon;
    if (!machine_.defers_signals && had_rest && !thread->process->wait_for_end(kCallTimeoutMs))
      throw NotVirtual("a signal ends its sleep, which needs Linux 5.19 or later");
    thread->state = Thread::State::running;
    overlapped_ = true;
  }
}

}  // namespace hearsay::host
