#include "host/file_waits.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <mutex>
#include <vector>

#include "host/launch.hpp"
#include "host/program.hpp"
#include "host/system_calls.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {
namespace {

constexpr int kNone = -1;

/// Which arguments of a call have its files, its timeout, its signal mask and its flags.
struct Call {
  int number;
  enum class Files { one, polled, selected } files;
  int time;  // the argument
  enum class Unit { none, milliseconds, timespec, timeval } unit;
  int signals;  // the argument with the signal mask
  int flags;    // the argument with the flags of a socket call
};
constexpr Call kCalls[] = {
    {SYS_read, Call::Files::one, kNone, Call::Unit::none, kNone, kNone},
    {SYS_readv, Call::Files::one, kNone, Call::Unit::none, kNone, kNone},
    {SYS_accept, Call::Files::one, kNone, Call::Unit::none, kNone, kNone},
    {SYS_accept4, Call::Files::one, kNone, Call::Unit::none, kNone, kNone},
    {SYS_recvfrom, Call::Files::one, kNone, Call::Unit::none, kNone, 3},
    {SYS_recvmsg, Call::Files::one, kNone, Call::Unit::none, kNone, 2},
    {SYS_epoll_wait, Call::Files::one, 3, Call::Unit::milliseconds, kNone, kNone},
    {SYS_epoll_pwait, Call::Files::one, 3, Call::Unit::milliseconds, 4, kNone},
    {SYS_epoll_pwait2, Call::Files::one, 3, Call::Unit::timespec, 4, kNone},
    {SYS_poll, Call::Files::polled, 2, Call::Unit::milliseconds, kNone, kNone},
    {SYS_ppoll, Call::Files::polled, 2, Call::Unit::timespec, 3, kNone},
    {SYS_select, Call::Files::selected, 4, Call::Unit::timeval, kNone, kNone},
    {SYS_pselect6, Call::Files::selected, 4, Call::Unit::timespec, kNone, kNone},
};

const Call& call_of(const Thread& thread) {
  return *std::ranges::find(kCalls, thread.number(), &Call::number);
}

constexpr std::uint64_t kMostFiles = 1 << 16;

std::vector<pollfd> polled(const Thread& thread) {
  std::vector<pollfd> files(std::min(thread.argument(1), kMostFiles));
  if (!files.empty()) thread.program->read(thread.argument(0), files.data(), files.size() * sizeof(pollfd));
  return files;
}

std::size_t bytes_of_set(const Thread& thread) {
  const auto files = std::min<std::uint64_t>(thread.argument(0), FD_SETSIZE);
  return (files + 63) / 64 * 8;
}

std::vector<pollfd> selected(const Thread& thread) {
  constexpr short kEvents[] = {POLLIN, POLLOUT, POLLPRI};
  std::vector<pollfd> files;
  for (int which = 0; which < 3; ++which) {
    fd_set set;
    FD_ZERO(&set);
    if (thread.argument(1 + which) == 0) continue;
    thread.program->read(thread.argument(1 + which), &set, bytes_of_set(thread));
    for (int file = 0; file < FD_SETSIZE; ++file)
      if (FD_ISSET(file, &set)) files.push_back({file, kEvents[which], 0});
  }
  return files;
}

std::vector<pollfd> files_of(const Thread& thread, const Call& call) {
  switch (call.files) {
    case Call::Files::one:
      return {{static_cast<int>(thread.argument(0)), POLLIN, 0}};
    case Call::Files::polled:
      return polled(thread);
    case Call::Files::selected:
      break;
  }
  return selected(thread);
}

/// Whether the call is non-blocking: it fails instead of waiting.
bool never_waits(const Thread& thread, const Call& call, const std::vector<pollfd>& files) {
  if (call.unit != Call::Unit::none || call.files != Call::Files::one) return false;
  const bool says_so = call.flags != kNone && (thread.argument(call.flags) & MSG_DONTWAIT) != 0;
  return says_so || (fcntl(files[0].fd, F_GETFL) & O_NONBLOCK) != 0;
}

/// Linux writes how much of the timeout of a `select` is left.
void tell_time_left(const Thread& thread, const Call& call, Nanos left) {
  const std::uint64_t time = thread.argument(call.time);
  if (time == 0 || left == kForever) return;
  if (call.unit == Call::Unit::timeval)
    thread.program->put(time, timeval_of(left));
  else
    thread.program->put(time, timespec_of(left));
}

/// Whether a pending signal would end the call.
bool gets_signal(const Thread& thread, const Call& call) {
  if (call.signals == kNone || thread.argument(call.signals) == 0) return false;
  constexpr std::string_view kNothing = "0000000000000000";
  return status_of(thread.id, "SigPnd:") != kNothing || status_of(thread.id, "ShdPnd:") != kNothing;
}

}  // namespace

Nanos most_wait(const Thread& thread) {
  const Call& call = call_of(thread);
  if (call.unit == Call::Unit::none) return kForever;
  const std::uint64_t time = thread.argument(call.time);
  if (call.unit == Call::Unit::milliseconds) {
    const int milliseconds = static_cast<int>(time);
    return milliseconds < 0 ? kForever : milliseconds * kNanosInSecond / 1000;
  }
  if (time == 0) return kForever;
  return call.unit == Call::Unit::timeval ? nanos(thread.program->at<timeval>(time))
                                          : nanos(thread.program->at<timespec>(time));
}

bool has_ready_file(const Thread& thread) {
  const Call& call = call_of(thread);
  if (gets_signal(thread, call)) return true;
  std::vector<pollfd> files = files_of(thread, call);
  const std::scoped_lock lock(new_process());  // a new process must not inherit the files borrowed here
  bool at_once = false;
  for (pollfd& file : files) {
    if (file.fd < 0) continue;
    file.fd = thread.program->borrow(file.fd);
    at_once |= file.fd < 0;  // the call goes on, and the kernel reports the error
  }
  at_once = at_once || poll(files.data(), files.size(), 0) > 0 || never_waits(thread, call, files);
  for (const pollfd& file : files)
    if (file.fd >= 0) close(file.fd);
  return at_once;
}

bool waits_for_several(const Thread& thread) {
  const auto call = std::ranges::find(kCalls, thread.number(), &Call::number);
  return call != std::end(kCalls) && call->unit != Call::Unit::none;
}

bool reads_random_numbers(const Thread& thread) {
  if (thread.number() != SYS_read) return false;
  const std::scoped_lock lock(new_process());
  const int file = thread.program->borrow(static_cast<int>(thread.argument(0)));
  struct stat is = {};
  const bool is_device = file >= 0 && fstat(file, &is) == 0 && S_ISCHR(is.st_mode);
  if (file >= 0) close(file);
  return is_device && (is.st_rdev == makedev(1, 8) || is.st_rdev == makedev(1, 9));
}

std::optional<std::int64_t> end_select(const Thread& thread, Nanos left) {
  const auto call = std::ranges::find(kCalls, thread.number(), &Call::number);
  if (call == std::end(kCalls) || call->files != Call::Files::selected) return {};
  std::int64_t count = 0;
  const std::scoped_lock lock(new_process());
  std::array<fd_set, 3> ready = {};
  for (const pollfd& asked : selected(thread)) {
    pollfd file = asked;
    file.fd = thread.program->borrow(asked.fd);
    if (file.fd < 0) return {};
    const bool is_ready = poll(&file, 1, 0) > 0 && (asked.events != POLLPRI || (file.revents & POLLPRI) != 0);
    close(file.fd);
    if (!is_ready) continue;
    FD_SET(asked.fd, &ready[asked.events == POLLIN ? 0 : asked.events == POLLOUT ? 1 : 2]);
    ++count;
  }
  for (int which = 0; which < 3; ++which)
    if (thread.argument(1 + which) != 0)
      thread.program->write(thread.argument(1 + which), &ready[static_cast<std::size_t>(which)],
                            bytes_of_set(thread));
  tell_time_left(thread, *call, left);
  return count;
}

void tell_no_file_is_ready(const Thread& thread) {
  const Call& call = call_of(thread);
  if (call.files == Call::Files::polled) {
    std::vector<pollfd> files = polled(thread);
    for (pollfd& file : files) file.revents = 0;
    if (!files.empty())
      thread.program->write(thread.argument(0), files.data(), files.size() * sizeof(pollfd));
  }
  if (call.files != Call::Files::selected) return;
  const std::vector<char> nothing(bytes_of_set(thread));
  for (int which = 1; which <= 3; ++which)
    if (thread.argument(which) != 0)
      thread.program->write(thread.argument(which), nothing.data(), nothing.size());
  tell_time_left(thread, call, 0);
}

}  // namespace hearsay::host
