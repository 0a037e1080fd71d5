#include "host/filter.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <map>
#include <mutex>
#include <span>

#include "base/text.hpp"
#include "host/arch/processor.hpp"
#include "host/errors.hpp"
#include "host/file_calls.hpp"
#include "host/proc.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

using Instructions = std::vector<sock_filter>;

constexpr sock_filter kAllow = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
constexpr sock_filter kSkip = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO);
constexpr sock_filter kKill = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS);
constexpr sock_filter kTrap = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);

constexpr std::array<int, 6> kSignalCalls = {
    SYS_kill, SYS_tkill, SYS_tgkill, SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo, SYS_pidfd_send_signal};

sock_filter load_word(std::size_t offset) {
  return BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(offset));
}

sock_filter load_argument(std::size_t which) { return load_word(offsetof(seccomp_data, args) + 8 * which); }

sock_filter jump_if(std::uint16_t test, std::uint32_t value, std::size_t if_so, std::size_t if_not) {
  return BPF_JUMP(BPF_JMP | test | BPF_K, value, static_cast<std::uint8_t>(if_so),
                  static_cast<std::uint8_t>(if_not));
}

/// Returns the BPF code that traps, allows or skips a system call whose number has matched `call`.
Instructions decide_call(const TrappedCall& call) {
  if (call.handle == nullptr) return {kSkip};
  Instructions code;
  for (std::size_t left = call.is_skipped_if.size(); const auto& [argument, value] : call.is_skipped_if)
    code.insert(code.end(), {load_argument(argument), jump_if(BPF_JEQ, value, 0, 2 * --left + 1)});
  if (!code.empty()) code.push_back(kSkip);
  const TrapCondition& when = call.when;
  if (when.bits != 0)
    return {load_argument(when.argument), jump_if(BPF_JSET, when.bits, 0, 1), kTrap, kAllow};
  code.push_back(when.values.empty() ? kTrap : load_argument(when.argument));
  if (when.values.empty()) return code;
  if (when.family != 0)
    code.insert(code.end(), {jump_if(BPF_JGE, when.family, 0, 1),
                             jump_if(BPF_JGT, when.family | 0xFF, 0, when.values.size() + 1)});
  for (std::size_t i = 0; i < when.values.size(); ++i)
    code.push_back(jump_if(BPF_JEQ, when.values[i], when.values.size() - i, 0));
  code.push_back(when.unless ? kTrap : kAllow);
  code.push_back(when.unless ? kAllow : kTrap);
  return code;
}

/// Returns BPF code that does a binary search of `calls`, which must be sorted by number. Each leaf tests a
/// few calls in sequence.
Instructions search_calls(std::span<const TrappedCall> calls) {
  constexpr std::size_t kLeaf = 12;
  Instructions code;
  if (calls.size() > kLeaf) {
    const std::size_t half = calls.size() / 2;
    const Instructions low = search_calls(calls.first(half));
    const Instructions high = search_calls(calls.subspan(half));
    code = {jump_if(BPF_JGE, static_cast<std::uint32_t>(calls[half].number), 0, 1),
            BPF_STMT(BPF_JMP | BPF_JA, static_cast<std::uint32_t>(low.size()))};
    for (const Instructions* part : {&low, &high}) code.append_range(*part);
    return code;
  }
  for (const TrappedCall& call : calls) {
    const Instructions decision = decide_call(call);
    code.push_back(jump_if(BPF_JEQ, static_cast<std::uint32_t>(call.number), 0, decision.size()));
    code.append_range(decision);
  }
  code.push_back(kAllow);
  return code;
}

/// Removes from `calls` those that need no trap when a program runs in real time, since each trap slows the
/// program down. `set_robust_list` is kept because it is a new process's first call, from which Hearsay
/// learns that the process exists.
void keep_calls_of_real_time(std::vector<TrappedCall>& calls, SeccompFilter::Traps traps) {
  std::erase_if(calls, [&](const TrappedCall& call) {
    return !may_be_trapped_in_real_time(call.number) ||
           (!traps.signals && std::ranges::contains(kSignalCalls, call.number));
  });
  for (TrappedCall& call : calls) {
    if (call.number == SYS_newfstatat || call.number == SYS_statx)
      call.when = {.argument = call.number == SYS_statx ? 2U : 3U, .bits = AT_EMPTY_PATH};
    if (!traps.reading && (call.number == SYS_open || call.number == SYS_openat))
      call.when = {.argument = call.number == SYS_open ? 1U : 2U, .bits = O_ACCMODE | O_CREAT};
  }
}

/// Builds the BPF program that the kernel runs at each system call to decide whether to trap it.
Instructions make_filter(SeccompFilter::Traps traps) {
  // The filter knows only the native system call numbers, so it cannot trap the calls of a 32-bit program. On
  // a virtual network such a program is killed, since it would reach the real network.
  const sock_filter of_32_bits = traps.network ? kKill : kAllow;
  std::vector<TrappedCall> calls = trapped_calls(traps.network);
  std::erase_if(calls, [&](const TrappedCall& call) { return call.is_of_containers && !traps.users; });
  if (traps.real_time) keep_calls_of_real_time(calls, traps);
  for (TrappedCall& call : calls)
    if (call.is_write && !traps.network && !traps.output)
      call.when = {0, {STDOUT_FILENO, STDERR_FILENO}, true};
  Instructions code = {load_word(offsetof(seccomp_data, arch)),
                       jump_if(BPF_JEQ, processor().audit_arch, 1, 0), of_32_bits,
                       load_word(offsetof(seccomp_data, nr))};
  const Instructions search = search_calls(calls);
  code.append_range(search);
  return code;
}

const Instructions& filter_code(SeccompFilter::Traps traps) {
  static std::mutex mutex;
  static std::map<SeccompFilter::Traps, Instructions> all;
  const std::scoped_lock lock(mutex);
  if (!all.contains(traps)) all[traps] = make_filter(traps);
  return all[traps];
}

/// Keeps the node and Hearsay on one CPU, where two processes that alternate run ten times as fast. Since
/// Linux 6.6, a flag of the listener makes the kernel wake the other process on the same CPU. On an older
/// kernel, the new process is pinned to its current CPU.
void take_turns_on_one_processor(int listener) {
  constexpr std::uint64_t kSetFlags = SECCOMP_IOW(4, std::uint64_t);
  constexpr unsigned long kWakeHere = 1;
  if (ioctl(listener, kSetFlags, kWakeHere) == 0) return;
  cpu_set_t here;
  CPU_ZERO(&here);
  CPU_SET(static_cast<unsigned>(sched_getcpu()), &here);
  sched_setaffinity(0, sizeof here, &here);
}

/// Throws `NotVirtual` if Hearsay runs under a user-mode emulator, which has no seccomp. An emulator is
/// detected in two ways: the kernel reports another architecture (since Linux 6.1), or a `vfork` child does
/// not share its parent's memory.
void refuse_emulator(bool child_has_own_memory) {
  std::string native(trimmed(read_small_file("/proc/sys/kernel/arch")));
  if (!child_has_own_memory && (native.empty() || native == processor().name)) return;
  if (native.empty()) native = processor().name == "x86_64" ? "aarch64" : "x86_64";
  throw NotVirtual(fmt::format(
      "Hearsay runs under an emulator, such as qemu-user or Rosetta, which cannot intercept system calls. "
      "Use the native archive, hearsay-VERSION-linux-{0}.tar.gz, with programs and an image for {0}",
      native));
}

/// A socket message of one byte, with room to pass one descriptor.
struct DescriptorMessage {
  char byte = 0;
  iovec part = {&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control = {};
  msghdr message = {nullptr, 0, &part, 1, control.data(), control.size(), 0};
};

}  // namespace

bool may_be_trapped_in_real_time(int number) {
  constexpr std::array<int, 10> kOthers = {SYS_setuid,     SYS_setreuid,       SYS_setresuid, SYS_fstat,
                                           SYS_newfstatat, SYS_statx,          SYS_ioctl,     SYS_wait4,
                                           SYS_waitid,     SYS_set_robust_list};
  return std::ranges::contains(kFileCalls, number, &FileCall::number) ||
         std::ranges::contains(kSignalCalls, number) || std::ranges::contains(kOthers, number);
}

/// Finds out by turning randomization off and on again. That affects no other thread, since `personality`
/// applies only to the calling one.
bool can_disable_address_randomization() {
  const int before = personality(ADDR_NO_RANDOMIZE);
  if (before != -1) personality(static_cast<unsigned long>(before));
  return before != -1 || trimmed(read_small_file("/proc/sys/kernel/randomize_va_space")) == "0";
}

SeccompFilter::SeccompFilter(Traps traps) : code_(filter_code(traps)), is_in_real_time_(traps.real_time) {
  std::array<int, 2> pair = {};
  if (socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair.data()) != 0)
    throw NotVirtual("too many files are open");
  ours_ = Descriptor(pair[0]);
  theirs_ = Descriptor(pair[1]);
}

bool SeccompFilter::install() {
  was_tried_ = true;
  constexpr int kSocket = 3;
  constexpr unsigned kHoldSignals = 1U << 5;   // SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
  dup3(theirs_.number(), kSocket, O_CLOEXEC);  // Fails harmlessly if both are the same descriptor.
  close_range(kSocket + 1, ~0U, 0);            // Closes the files of other nodes and other runs.
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (admits_debuggers_) prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY, 0, 0, 0);
  // If the kernel refuses to turn off address randomization, runs of some runtimes are not exactly
  // reproducible.
  if (!is_in_real_time_) personality(ADDR_NO_RANDOMIZE);
  const sock_fprog program = {static_cast<unsigned short>(code_.size()),
                              const_cast<sock_filter*>(code_.data())};
  const auto install_with = [&](unsigned flags) {
    return static_cast<int>(
        syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER | flags, &program));
  };
  int listener = install_with(kHoldSignals);
  defers_signals_ = listener >= 0;
  if (listener < 0 && errno == EINVAL) listener = install_with(0);
  if (listener >= 0) {
    if (!is_in_real_time_) take_turns_on_one_processor(listener);
    DescriptorMessage parcel;
    cmsghdr* header = CMSG_FIRSTHDR(&parcel.message);
    *header = {CMSG_LEN(sizeof listener), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(CMSG_DATA(header), &listener, sizeof listener);
    if (syscall(SYS_sendmsg, kSocket, &parcel.message, 0, 0, 0, kLaunchMark) > 0) return true;
  }
  error_ = errno;
  return false;
}

Descriptor SeccompFilter::listener() const {
  DescriptorMessage parcel;
  const bool has_come = error_ == 0 && recvmsg(ours_.number(), &parcel.message, MSG_CMSG_CLOEXEC) > 0;
  const cmsghdr* header = has_come ? CMSG_FIRSTHDR(&parcel.message) : nullptr;
  if (header == nullptr) refuse_emulator(!was_tried_);
  if (error_ == EBUSY)
    throw NotVirtual(
        "another program already intercepts the system calls here, and Linux allows only one seccomp "
        "listener. "
        "WSL 2 installs one with mirrored networking: set networkingMode=nat in .wslconfig");
  if (header == nullptr)
    throw NotVirtual(fmt::format("this machine does not allow system calls to be intercepted ({})",
                                 std::strerror(error_ != 0 ? error_ : EMFILE)));
  int listener = -1;
  std::memcpy(&listener, CMSG_DATA(header), sizeof listener);
  return Descriptor(listener);
}

}  // namespace hearsay::host
