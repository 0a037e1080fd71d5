#include "host/syscalls/call.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>

#include "host/next_call.hpp"
#include "host/proc.hpp"

namespace hearsay::host {

Nanos Syscall::now() const { return machine.now = std::max(machine.now, process.clock()); }

Nanos Syscall::time_left() const { return std::max<Nanos>(thread.wait.until - now(), 0); }

std::string Syscall::reachable(std::string path) const {
  constexpr std::string_view kSelf = "/proc/self/";
  const std::string own = "/proc/" + std::to_string(process.id()) + '/';
  return path.starts_with(kSelf) ? path.replace(0, kSelf.size(), own)
                                 : own + (path.starts_with('/') ? "root" : "cwd/") + path;
}

std::uint64_t Syscall::pending_signals() const {
  return machine.has_had_signals ? status_of(thread.id).pending : 0;
}

std::optional<Nanos> Syscall::polled(Nanos takes, Nanos pause) const {
  constexpr Nanos kMaxAhead = 100'000;
  constexpr Nanos kLonger = 10'000;
  machine.now = now() + takes;
  if (pause == 0 && machine.now - machine.began < kMaxAhead) return {};
  return machine.now + std::max(++thread.polls * kLonger, pause);
}

SyscallResult Syscall::wait_for(SyscallWait wait, Nanos timeout) const {
  Syscall same = *this;
  wait.until = after(timeout);
  thread.wait = wait;
  if (wait.attempt != nullptr)
    if (const std::optional<SyscallResult> answer = wait.attempt(same)) return *answer;
  if (timeout > 0) {
    thread.polls = 0;
    return SyscallResult::wait(wait);
  }
  if (const std::optional<Nanos> until = polled(kYieldTime)) {
    wait.until = *until;
    wait.on_signal = [](Syscall&) -> std::optional<SyscallResult> { return {}; };
    return SyscallResult::wait(wait);
  }
  SyscallResult answer = wait.on_timeout != nullptr ? wait.on_timeout(same) : SyscallResult::give(0);
  if (answer.kind == SyscallResult::Kind::give) answer.kind = SyscallResult::Kind::yield;
  return answer;
}

int Syscall::add_file(const std::shared_ptr<File>& added, int flags, std::optional<int> as) const {
  if (!added->ours) return -errno;
  seccomp_notif_addfd request = {};
  request.id = thread.call.id;
  request.flags = as ? SECCOMP_ADDFD_FLAG_SETFD : 0;
  request.srcfd = static_cast<std::uint32_t>(added->ours.number());
  request.newfd = static_cast<std::uint32_t>(as.value_or(0));
  request.newfd_flags = static_cast<std::uint32_t>(flags & O_CLOEXEC);
  const int descriptor = listener_ioctl(machine.listener.number(), SECCOMP_IOCTL_NOTIF_ADDFD, &request);
  if (descriptor < 0) return -errno;
  process.files.set(descriptor, added);
  return descriptor;
}

SyscallResult syscall_result_of(long result) { return SyscallResult::give(result < 0 ? -errno : result); }

}  // namespace hearsay::host
