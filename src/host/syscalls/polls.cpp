// Handlers for the calls that wait until one of several files is ready: `poll`, `select` and epoll.

#include <fmt/format.h>
#include <poll.h>
#include <sys/select.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <string>
#include <vector>

#include "host/syscalls/files.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

constexpr std::uint64_t kMaxPolled = 1 << 16;

/// This function and the next return the timeout in argument number `which`. The result is negative if the
/// timeout is invalid.
Nanos timeout_in_milliseconds(const Syscall& call, int which) {
  return call.integer(which) < 0 ? kForever : call.integer(which) * kNanosInMillisecond;
}

Nanos timeout_in_timespec(const Syscall& call, int which) {
  if (call.argument(which) == 0) return kForever;
  const auto time = call.get<timespec>(which);
  return is_valid(time) ? nanos(time) : -1;
}

/// Returns the address of the signal mask that the call installs while it waits, or 0 if it keeps the
/// thread's mask.
std::uint64_t mask_address(const Syscall& call) {
  switch (call.number()) {
    case SYS_ppoll:
      return call.argument(3);
    case SYS_pselect6:
      return call.get<std::uint64_t>(5);
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
      return call.argument(4);
    default:
      return 0;
  }
}

/// Whether the call's signal mask unblocks a pending signal.
bool lets_signal_in(const Syscall& call) {
  const std::uint64_t mask = call.machine.has_had_signals ? mask_address(call) : 0;
  return mask != 0 && (call.pending_signals() & ~call.process.at<std::uint64_t>(mask)) != 0;
}

/// Passes a poll whose signal mask unblocks a pending signal to the kernel, since only the kernel can change
/// the mask and deliver the signal. It delivers the signal only if no file is ready, so the virtual sockets
/// among `descriptors` are made to appear not ready.
SyscallResult go_on_to_signal(const Syscall& call, const std::vector<int>& descriptors) {
  for (const int descriptor : descriptors)
    if (const std::shared_ptr<File> socket = virtual_socket(call, descriptor)) appear_idle(*socket);
  return SyscallResult::go_on();
}

/// Fails a blocked call with EINTR when a signal arrives. A call with its own mask keeps waiting, since
/// `lets_signal_in` has already checked for the signals that it unblocks.
std::optional<SyscallResult> interrupt_poll(Syscall& call) {
  if (mask_address(call) != 0) return {};
  return SyscallResult::give(-EINTR);
}

void poll_files(const Syscall& call, std::vector<pollfd>& files) {
  for (pollfd& each : files) {
    const std::shared_ptr<File> file = each.fd < 0 ? nullptr : call.file(each.fd);
    each.revents =
        file ? events_of(call, *file, each.events) : static_cast<short>(each.fd < 0 ? 0 : POLLNVAL);
  }
}

/// Records that a call without a timeout waits to read from `descriptor`, if that is a virtual socket.
void note_endless_wait(const Syscall& call, int descriptor) {
  if (const std::shared_ptr<File> file = virtual_socket(call, descriptor)) socket_of(*file).note_wait();
}

// ---- poll

Nanos timeout_of_poll(const Syscall& call) {
  return call.number() == SYS_poll ? timeout_in_milliseconds(call, 2) : timeout_in_timespec(call, 2);
}

/// Tries to complete a `poll`. Returns nothing if no file is ready, unless `ends` forces a result.
std::optional<SyscallResult> try_poll(Syscall& call, bool ends) {
  std::vector<pollfd> files(call.argument(1));
  if (!call.process.read(call.argument(0), files.data(), files.size() * sizeof(pollfd)))
    return SyscallResult::give(-EFAULT);
  poll_files(call, files);
  const auto ready = std::ssize(files) - std::ranges::count(files, 0, &pollfd::revents);
  if (ready == 0 && !ends) {
    if (timeout_of_poll(call) == kForever)
      for (const pollfd& each : files)
        if (each.fd >= 0 && (each.events & POLLIN) != 0) note_endless_wait(call, each.fd);
    if (!lets_signal_in(call)) return {};
    std::vector<int> descriptors;
    for (const pollfd& each : files)
      if (each.fd >= 0) descriptors.push_back(each.fd);
    return go_on_to_signal(call, descriptors);
  }
  call.process.write(call.argument(0), files.data(), files.size() * sizeof(pollfd));
  if (call.number() == SYS_ppoll && call.thread.wait.until != kForever)
    call.put(2, timespec_of(call.time_left()));
  return SyscallResult::give(ready);
}

SyscallResult on_poll(Syscall& asked) {
  const Nanos timeout = timeout_of_poll(asked);
  if (timeout < 0 || asked.argument(1) > kMaxPolled) return SyscallResult::give(-EINVAL);
  return asked.wait_for({.attempt = [](Syscall& call) { return try_poll(call, false); },
                         .on_timeout = [](Syscall& call) { return *try_poll(call, true); },
                         .on_signal =
                             [](Syscall& call) {
                               try_poll(call, true);  // Clears the `revents` left by an earlier call.
                               return interrupt_poll(call);
                             }},
                        timeout);
}

// ---- select

/// Writes the remaining time to the timeout argument, as Linux does.
void write_remaining_timeout(const Syscall& call) {
  if (call.thread.wait.until == kForever) return;
  if (call.number() == SYS_select)
    call.put(4, timeval_of(call.time_left()));
  else
    call.put(4, timespec_of(call.time_left()));
}

std::optional<SyscallResult> try_select(Syscall& call, bool ends) {
  constexpr std::array<short, 3> kAsked = {POLLIN, POLLOUT, POLLPRI};
  constexpr std::array<int, 3> kReady = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  const auto count = std::min<std::size_t>(static_cast<std::size_t>(call.integer(0)), kMaxPolled);
  const std::size_t words = (count + 63) / 64;
  std::array<std::vector<std::uint64_t>, 3> sets;
  std::int64_t ready = 0;
  std::vector<int> descriptors;
  std::vector<int> awaited;  // The descriptors on which the call waits for input without a timeout.
  for (std::size_t which = 0; which < 3; ++which) {
    const std::uint64_t address = call.argument(static_cast<int>(which) + 1);
    if (address == 0) continue;
    std::vector<std::uint64_t>& set = sets[which];
    set.resize(words);
    if (!call.process.read(address, set.data(), 8 * words)) return SyscallResult::give(-EFAULT);
    for (std::size_t number = 0; number < 64 * words; ++number) {
      const std::uint64_t bit = std::uint64_t{1} << number % 64;
      if ((set[number / 64] & bit) == 0) continue;
      const std::shared_ptr<File> file = number < count ? call.file(static_cast<int>(number)) : nullptr;
      if (!file && number < count) return SyscallResult::give(-EBADF);
      if (file) descriptors.push_back(static_cast<int>(number));
      if (file && (events_of(call, *file, kAsked[which]) & kReady[which]) != 0)
        ++ready;
      else
        set[number / 64] &= ~bit;
      if (file && which == 0 && call.argument(4) == 0) awaited.push_back(static_cast<int>(number));
    }
  }
  if (ready == 0)
    for (const int descriptor : awaited) note_endless_wait(call, descriptor);
  if (ready == 0 && !ends && !lets_signal_in(call)) return {};
  write_remaining_timeout(call);
  if (ready == 0 && !ends) return go_on_to_signal(call, descriptors);
  for (std::size_t which = 0; which < 3; ++which)
    call.process.write(call.argument(static_cast<int>(which) + 1), sets[which].data(),
                       8 * sets[which].size());
  return SyscallResult::give(ready);
}

SyscallResult on_select(Syscall& asked) {
  const Nanos timeout = asked.number() == SYS_select && asked.argument(4) != 0
                            ? nanos(asked.get<timeval>(4))
                            : timeout_in_timespec(asked, 4);
  if (timeout < 0 || asked.integer(0) < 0) return SyscallResult::give(-EINVAL);
  return asked.wait_for({.attempt = [](Syscall& call) { return try_select(call, false); },
                         .on_timeout = [](Syscall& call) { return *try_select(call, true); },
                         .on_signal =
                             [](Syscall& call) {
                               write_remaining_timeout(call);
                               return interrupt_poll(call);
                             }},
                        timeout);
}

// ---- epoll

/// Whether the call's epoll instance may watch a signalfd that is ready. Hearsay cannot find out by polling
/// it, since a signalfd reports the signals of the process that polls.
bool watches_pending_signal(const Syscall& call) {
  const Files& files = call.process.files;
  const std::uint64_t pending = files.signals() == 0 ? 0 : files.signals() & call.pending_signals();
  if (pending == 0) return false;
  std::ifstream watches(fmt::format("/proc/{}/fdinfo/{}", call.process.id(), call.integer(0)));
  int number = 0;
  for (std::string word; watches >> word;)
    if (const std::shared_ptr<File> file =
            word == "tfd:" && watches >> number ? files.known(number) : nullptr) {
      const auto* const signalfd = file_as<SignalFile>(file);
      if (file->is<EpollFile>() || (signalfd != nullptr && (signalfd->signals & pending) != 0)) return true;
    }
  return false;
}

/// Tries to complete an `epoll_wait`. For kernel files, it relies on an epoll instance being readable exactly
/// when it has events.
std::optional<SyscallResult> try_epoll(Syscall& call) {
  call.machine.standard.flush();
  if (watches_pending_signal(call) || lets_signal_in(call)) return SyscallResult::go_on();
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (const auto* const epoll = file_as<EpollFile>(file)) {
    if (const std::optional<SyscallResult> answer = give_virtual_events(call, *file)) return answer;
    if (epoll->ready && !epoll->has_kernel_watches) return {};
  }
  return go_on_if_readable(call);
}

/// Handles `epoll_wait` and its variants. A Go program's timeout is extended by a millisecond. Go rounds its
/// timeout down, wakes too early, and then waits another millisecond, so this saves one wake-up.
SyscallResult on_epoll_wait(Syscall& call) {
  Nanos timeout =
      call.number() == SYS_epoll_pwait2 ? timeout_in_timespec(call, 3) : timeout_in_milliseconds(call, 3);
  if (timeout < 0 || call.integer(2) <= 0) return SyscallResult::give(-EINVAL);
  if (call.process.is_go && timeout > kNanosInMillisecond) timeout = later(timeout, kNanosInMillisecond);
  return call.wait_for({.attempt = try_epoll, .on_signal = interrupt_poll, .is_parked = true}, timeout);
}

}  // namespace

short events_of(const Syscall& call, const File& file, short events) {
  if (file.is<PlainFile, RandomDevice>())
    return static_cast<short>(events & (POLLIN | POLLOUT | POLLRDNORM | POLLWRNORM));
  if (file.is<VirtualSocket>())
    return static_cast<short>(socket_of(file).events() & (events | POLLERR | POLLHUP));
  if (file.is<EpollFile>() && has_virtual_events(file.as<EpollFile>()))
    return static_cast<short>(events & POLLIN);
  if (file.is<SignalFile>())
    return static_cast<short>((call.pending_signals() & file.as<SignalFile>().signals) != 0 ? events & POLLIN
                                                                                            : 0);
  if (file.is<StandardOutput>())
    call.machine.standard.drain();
  else
    call.machine.standard.flush();
  pollfd ours = {file.ours.number(), events, 0};
  while (poll(&ours, 1, 0) < 0 && errno == EINTR) continue;
  return ours.revents;
}

SyscallFamily poll_calls() {
  return {{HEARSAY_CALL(poll), on_poll},
          {HEARSAY_CALL(ppoll), on_poll},
          {HEARSAY_CALL(select), on_select},
          {HEARSAY_CALL(pselect6), on_select},
          {HEARSAY_CALL(epoll_wait), on_epoll_wait},
          {HEARSAY_CALL(epoll_pwait), on_epoll_wait},
          {HEARSAY_CALL(epoll_pwait2), on_epoll_wait}};
}

}  // namespace hearsay::host
