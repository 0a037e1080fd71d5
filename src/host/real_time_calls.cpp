#include "host/real_time_calls.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <memory>
#include <utility>

#include "host/call_restarts.hpp"
#include "host/errors.hpp"
#include "host/next_call.hpp"
#include "host/proc.hpp"
#include "host/process_table.hpp"
#include "host/syscalls/table.hpp"
#include "host/syscalls/threads.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {

RealTimeCalls::RealTimeCalls(Descriptor listener, pid_t first, const Disk& disk, StreamEnd& standard)
    : first_(first),
      disk_(disk, times_),
      machine_{
          .standard = standard,
          .listener = std::move(listener),
          .randomness = RandomKey(0, "unused"),
          .disk = &disk_,
          .directory = disk.directory().path(),
          .is_virtual = false,
          .process_table = disk.isolation() != nullptr ? disk.isolation()->process_table().get() : nullptr},
      stop_(eventfd(0, EFD_CLOEXEC)) {
  if (!stop_) throw NotVirtual("too many files are open");
  restart_interrupted_calls(first);
  thread_ = std::thread([this] { follow(); });
}

RealTimeCalls::~RealTimeCalls() {
  constexpr int kMillisecondsToDie = 1'000;
  eventfd_write(stop_.number(), 1);
  thread_.join();
  for (const auto& process : machine_.processes) process->kill();
  for (const auto& process : machine_.processes) process->wait_for_end(kMillisecondsToDie);
  note_ends();
}

std::vector<ProcessExit> RealTimeCalls::take_crashes() {
  const std::scoped_lock lock(mutex_);
  return std::exchange(crashes_, {});
}

void RealTimeCalls::check() {
  const std::scoped_lock lock(mutex_);
  if (refusal_) std::rethrow_exception(refusal_);
}

/// The loop of the handler thread. Pending calls are retried periodically, since no descriptor reports that a
/// blocked thread has a signal.
void RealTimeCalls::follow() try {
  constexpr int kMillisecondsToRetry = 10;
  for (int listener = machine_.listener.number();;) {
    std::vector<pollfd> files = {{stop_.number(), POLLIN, 0}, {listener, POLLIN, 0}};
    for (const auto& process : machine_.processes) files.push_back({process->handle(), POLLIN, 0});
    poll(files.data(), files.size(), callers_.empty() ? -1 : kMillisecondsToRetry);
    if (files[0].revents != 0) return;
    note_ends();
    if ((files[1].revents & POLLIN) != 0) receive();
    // No process uses the filter any more.
    else if (files[1].revents != 0)
      listener = -1;
    std::erase_if(callers_, [this](Thread& thread) { return tries_to_answer(thread); });
  }
} catch (...) {
  const std::scoped_lock lock(mutex_);
  refusal_ = std::current_exception();
}

void RealTimeCalls::receive() {
  seccomp_notif call = {};
  if (ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_RECV, &call) == 0)
    callers_.push_back({.id = static_cast<pid_t>(call.pid), .call = call});
}

/// Tries to complete the trapped call of `thread`. Returns false if the call must keep waiting.
bool RealTimeCalls::tries_to_answer(Thread& thread) {
  const ProcessStatus status = status_of(thread.id);
  if (status.has_ended() ||
      listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_ID_VALID, &thread.call.id) != 0)
    return true;
  thread.process = &process_with(status.process);
  thread.has_signal = status.state == 'D';
  Syscall call(machine_, thread);
  const std::optional<SyscallResult> result = handle(call);
  if (!result) return false;
  seccomp_notif_resp answer = {.id = thread.call.id, .val = 0, .error = 0, .flags = 0};
  if (result->kind == SyscallResult::Kind::go_on)
    answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  else if (result->result < 0)
    answer.error = static_cast<std::int32_t>(result->result);
  else
    answer.val = result->result;
  listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_SEND, &answer);
  return true;
}

/// Runs the handler of `call`. In real time, Hearsay does not see most system calls, so what it knows about a
/// process's descriptors, and its handle on that process's memory, may go stale. Neither is reused between
/// calls.
std::optional<SyscallResult> RealTimeCalls::handle(Syscall& call) {
  if (call.number() == SYS_wait4 || call.number() == SYS_waitid) return attempt_wait(call);
  if (watches_build()) note_real_call(disk_.directory(), call.thread.call);
  if (call.number() == SYS_execve || call.number() == SYS_execveat) return SyscallResult::go_on();
  call.process.open_memory();
  const SyscallResult result = handle_without_network(call);
  for (const auto& process : machine_.processes) process->files = {};
  machine_.changed_paths.clear();
  return result;
}

/// Handles `wait4` and `waitid`. Reaping a child destroys its exit status, which Hearsay must read first. So
/// the call is passed to the kernel only when it will not block, or if the caller has a signal or must see a
/// child's stop.
std::optional<SyscallResult> RealTimeCalls::attempt_wait(Syscall& call) {
  const int options = options_of_wait(call);
  bool needs_kernel = call.thread.has_signal;
  for (const pid_t child : children_of(call.process.id())) {
    if (std::ranges::contains(machine_.ended, child)) continue;
    if (process_with(child).has_ended()) return {};  // Wait until `note_ends` has recorded the exit.
    const ProcessStatus status = status_of(child);
    needs_kernel |=
        status.is_traced || ((status.state == 'T' || status.state == 't') && (options & WUNTRACED) != 0);
  }
  if (needs_kernel) return SyscallResult::go_on();
  if (const std::optional<SyscallResult> result = go_on_if_child_ended(call)) return result;
  return (options & WNOHANG) != 0 ? std::optional(no_child_has_ended(call)) : std::nullopt;
}

Process& RealTimeCalls::process_with(pid_t id) {
  auto& all = machine_.processes;
  const auto found = std::ranges::find(all, id, &Process::id);
  return found != all.end() ? **found : *all.emplace_back(std::make_unique<Process>(id, machine_.randomness));
}

/// Records the exits and crashes of processes. It also reaps orphans, as init would.
void RealTimeCalls::note_ends() {
  std::erase_if(machine_.processes, [this](const auto& process) {
    if (!process->has_ended()) return false;
    if (process->id() == first_) return true;
    machine_.ended.push_back(process->id());
    const std::scoped_lock lock(mutex_);
    if (ProcessExit exit = ProcessExit::of_wait(wait_status_of(process->id())); exit.is_crash())
      crashes_.push_back(std::move(exit));
    return true;
  });
  std::erase_if(machine_.ended,
                [this](pid_t process) { return reap_if_orphan(process, machine_.process_table); });
}

}  // namespace hearsay::host
