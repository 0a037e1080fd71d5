#include "host/trapped_start.hpp"

#include <errno.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cstring>
#include <vector>

#include "host/program.hpp"
#include "host/supervisor.hpp"
#include "host/system_calls.hpp"

namespace hearsay::host {
namespace {

/// The seccomp filter, which the kernel runs at every system call. It decides whether the call is trapped.
std::vector<sock_filter> filter_of(const std::vector<int>& calls) {
  std::vector<sock_filter> filter = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
                                     BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
                                     BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                                     BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const int call : calls) {
    if (call == SYS_futex) continue;
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::uint32_t>(call), 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF));
  }
  // Of the futex calls, only those that wait are trapped.
  filter.insert(
      filter.end(),
      {BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_futex, 0, 4),
       BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[1])),
       BPF_STMT(BPF_ALU | BPF_AND | BPF_K, static_cast<std::uint32_t>(FUTEX_CMD_MASK)),
       BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_WAIT, 2, 0),
       BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_WAIT_BITSET, 1, 0),
       BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)});
  return filter;
}

const std::vector<sock_filter>& filter() {
  static const std::vector<sock_filter> filter = filter_of(Supervisor::trapped_calls());
  return filter;
}

/// Two processes that take turns are ten times as fast on one processor. Since Linux 6.6 the kernel can wake
/// the other one on the same processor. On an older kernel, the new process is bound to its current
/// processor.
void take_turns_on_one_processor(int listener) {
  constexpr std::uint64_t kSetFlags = SECCOMP_IOW(4, std::uint64_t);
  constexpr unsigned long kWakeHere = 1;
  if (ioctl(listener, kSetFlags, kWakeHere) == 0) return;
  cpu_set_t here;
  CPU_ZERO(&here);
  CPU_SET(static_cast<unsigned>(sched_getcpu()), &here);
  sched_setaffinity(0, sizeof here, &here);
}

int borrow(pid_t process, int file) {
  const int handle = static_cast<int>(syscall(SYS_pidfd_open, process, 0));
  const int ours = static_cast<int>(syscall(SYS_pidfd_getfd, handle, file, 0));
  close(handle);
  return ours;
}

}  // namespace

TrappedStart::TrappedStart() {
#if !defined(__x86_64__)
  throw NotVirtual("virtual time needs x86-64");
#endif
  filter();  // built before fork: the new process must not allocate
  if (pipe2(ends_, O_CLOEXEC) != 0) throw NotVirtual("too many files are open");
}

TrappedStart::~TrappedStart() {
  for (const int end : ends_) close(end);
}

void TrappedStart::trap_calls() const {
  constexpr int kTells = 3;
  dup3(ends_[1], kTells, O_CLOEXEC);  // fails if both are the same descriptor
  close_range(kTells + 1, ~0U, 0);    // files of other nodes, and of other runs
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  personality(ADDR_NO_RANDOMIZE);  // if this is refused, runs of some runtimes do not repeat exactly
  const sock_fprog program = {static_cast<unsigned short>(filter().size()),
                              const_cast<sock_filter*>(filter().data())};
  const long listener =
      syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
  const int result = listener < 0 ? -errno : static_cast<int>(listener);
  take_turns_on_one_processor(result);
  if (write(kTells, &result, sizeof result) < 0 || listener < 0) _exit(1);
}

int TrappedStart::listener_of(pid_t process) const {
  int result = 0;
  if (read(ends_[0], &result, sizeof result) != sizeof result)
    throw NotVirtual("a process cannot be started");
  if (result < 0)
    throw NotVirtual(fmt::format("this machine does not allow system calls to be intercepted ({})",
                                 std::strerror(-result)));
  const int listener = borrow(process, result);
  if (listener < 0) throw NotVirtual("this machine, or its container, forbids pidfd_getfd");
  return listener;
}

}  // namespace hearsay::host
