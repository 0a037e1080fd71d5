// Runs a command as a container or an older kernel would let it run.
//
//   confined docker COMMAND...   without root, and with the refusals of Docker's default profile
//   confined 5.15 COMMAND...     as on Linux 5.15, where a signal ends a trapped call
//   confined wsl COMMAND...      with a seccomp listener, as on WSL 2 with mirrored networking

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string_view>
#include <vector>

namespace {

std::vector<sock_filter> rules;

/// The call fails with `error`. With `bits`, it fails only if its argument has one of them.
void refuse(std::uint32_t call, std::uint32_t error, std::uint32_t argument = 0, std::uint32_t bits = 0) {
  rules.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)));
  rules.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, static_cast<std::uint8_t>(bits == 0 ? 1 : 3)));
  if (bits != 0) {
    const std::uint32_t offset = offsetof(seccomp_data, args);
    rules.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset + 8 * argument));
    rules.push_back(BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, bits, 0, 1));
  }
  rules.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error));
}

/// Root keeps its id, so that it still reads the build. But it loses all that makes it root.
void drop_capabilities() {
  constexpr unsigned long kNoRoot = 0b11;  // SECBIT_NOROOT, locked
  prctl(PR_SET_SECUREBITS, kNoRoot, 0, 0, 0);
  prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
}

}  // namespace

int main(int count, char** words) {
  if (count < 3) return 64;
  const bool has_listener = std::string_view(words[1]) == "wsl";
  if (std::string_view(words[1]) == "docker") {
    for (const std::uint32_t call :
         {SYS_pidfd_getfd, SYS_kcmp, SYS_process_vm_readv, SYS_process_vm_writev, SYS_unshare, SYS_setns,
          SYS_mount, SYS_bpf, SYS_perf_event_open, SYS_io_uring_setup})
      refuse(call, EPERM);
    refuse(SYS_clone3, ENOSYS);
    refuse(SYS_personality, EPERM, 0, ADDR_NO_RANDOMIZE);
    drop_capabilities();
  } else if (!has_listener) {
    refuse(SYS_seccomp, EINVAL, 1, 1U << 5);  // SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
  }
  rules.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog filter = {static_cast<unsigned short>(rules.size()), rules.data()};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  const long listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                has_listener ? SECCOMP_FILTER_FLAG_NEW_LISTENER : 0, &filter);
  if (has_listener) fcntl(static_cast<int>(listener), F_SETFD, 0);  // The command keeps it open.
  if (listener >= 0) execvp(words[2], words + 2);
  std::perror(words[2]);
  return 127;
}
