// The system calls that are trapped, and how each is handled.

#include <errno.h>
#include <linux/futex.h>
#include <linux/sched.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <utility>

#include "host/file_waits.hpp"
#include "host/supervisor.hpp"
#include "host/system_calls.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

const std::vector<Supervisor::TrappedCall>& Supervisor::table() {
  static const std::vector<TrappedCall> table = {
      // They read the clock, which is virtual.
      {SYS_clock_gettime, &Supervisor::tell_clock},
      {SYS_gettimeofday, &Supervisor::tell_day},
      {SYS_time, &Supervisor::tell_seconds},
      // They wait for a time, or set a timer.
      {SYS_nanosleep, &Supervisor::sleep},
      {SYS_clock_nanosleep, &Supervisor::sleep_on_clock},
      {SYS_sched_yield, &Supervisor::yield},
      {SYS_pause, &Supervisor::wait_for_signal},
      {SYS_alarm, &Supervisor::set_alarm},
      {SYS_setitimer, &Supervisor::set_interval},
      {SYS_timerfd_settime, &Supervisor::set_timer_file},
      // They wait for another thread.
      {SYS_futex, &Supervisor::wait_for_word},
      {SYS_wait4, &Supervisor::wait_for_child},
      {SYS_waitid, &Supervisor::wait_for_child},
      // They wait for files: for input above all.
      {SYS_read, &Supervisor::wait_for_files},
      {SYS_readv, &Supervisor::wait_for_files},
      {SYS_poll, &Supervisor::wait_for_files},
      {SYS_ppoll, &Supervisor::wait_for_files},
      {SYS_select, &Supervisor::wait_for_files},
      {SYS_pselect6, &Supervisor::wait_for_files},
      {SYS_epoll_wait, &Supervisor::wait_for_files},
      {SYS_epoll_pwait, &Supervisor::wait_for_files},
      {SYS_epoll_pwait2, &Supervisor::wait_for_files},
      {SYS_accept, &Supervisor::wait_for_files},
      {SYS_accept4, &Supervisor::wait_for_files},
      {SYS_recvfrom, &Supervisor::wait_for_files},
      {SYS_recvmsg, &Supervisor::wait_for_files},
      // Random numbers come from the seed.
      {SYS_getrandom, &Supervisor::draw},
      // All machines look alike.
      {SYS_sched_getaffinity, &Supervisor::show_one_processor},
      // They start and end threads and programs.
      {SYS_clone, &Supervisor::begin_thread},
      {SYS_clone3, &Supervisor::begin_thread},
      {SYS_fork, &Supervisor::begin_thread},
      {SYS_vfork, &Supervisor::begin_thread},
      {SYS_execve, &Supervisor::change_program},
      {SYS_execveat, &Supervisor::change_program},
      {SYS_exit, &Supervisor::end},
      {SYS_exit_group, &Supervisor::end},
      // New threads and programs make one of these first, so we notice them early.
      {SYS_arch_prctl, &Supervisor::pass},
      {SYS_set_tid_address, &Supervisor::pass},
      {SYS_set_robust_list, &Supervisor::pass},
      {SYS_rseq, &Supervisor::pass},
      {SYS_sigaltstack, &Supervisor::pass},
      // A signal may end a trapped call.
      {SYS_kill, &Supervisor::send_signal},
      {SYS_tkill, &Supervisor::send_signal},
      {SYS_tgkill, &Supervisor::send_signal},
      {SYS_rt_sigqueueinfo, &Supervisor::send_signal},
      {SYS_rt_tgsigqueueinfo, &Supervisor::send_signal},
      {SYS_pidfd_send_signal, &Supervisor::send_signal},
      {SYS_rt_sigaction, &Supervisor::note_handler},
      // No client connects to a port in virtual time.
      {SYS_bind, &Supervisor::take_any_port},
      // Programs do without it.
      {SYS_io_uring_setup, &Supervisor::refuse},
      // The world outside has real time.
      {SYS_connect, &Supervisor::reach_outside},
      {SYS_sendto, &Supervisor::reach_outside},
      {SYS_timer_create, &Supervisor::reach_outside},
      {SYS_signalfd4, &Supervisor::reach_outside},
  };
  return table;
}

std::vector<int> Supervisor::trapped_calls() {
  std::vector<int> numbers;
  for (const TrappedCall& call : table()) numbers.push_back(call.number);
  return numbers;
}

// ---- The clock.

namespace {

constexpr Nanos kToYield = 1'000;

bool counts_computing(clockid_t clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0;
}

/// The local address that a call binds or connects to; empty: it is no local one.
std::string local_address(const Thread& thread) {
  const auto address = thread.program->at<sockaddr_un>(thread.argument(1));
  if (address.sun_family != AF_UNIX) return "";
  if (address.sun_path[0] != 0) return address.sun_path;
  constexpr std::uint64_t kFamily = offsetof(sockaddr_un, sun_path);
  return std::string(address.sun_path,
                     std::clamp<std::uint64_t>(thread.argument(2), kFamily, sizeof address) - kFamily);
}

/// Whether there is no socket at this path. Some functions of the C library try to connect anyway, to find
/// out whether a system service runs.
bool names_no_socket(const std::string& path) {
  return !path.empty() && path[0] != 0 && access(path.c_str(), F_OK) != 0;
}

bool shows_date(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

}  // namespace

/// A thread that reads the clock or yields in a loop waits for something. Each such call moves the node's
/// clock ahead of the world's time. Once it is too far ahead, the thread has to wait, each time a little
/// longer.
Answer Supervisor::look(Thread& thread, Nanos takes, const Answer& answer) {
  constexpr Nanos kMostAhead = 100'000;
  constexpr Nanos kLonger = 10'000;
  now_ += takes;
  return now_ - began_ < kMostAhead ? answer : Answer::wait(now_ + ++thread.looks * kLonger);
}

Answer Supervisor::tell_clock(Thread& thread) {
  const auto clock = static_cast<clockid_t>(thread.argument(0));
  if (counts_computing(clock)) return Answer::go_on();
  const Answer answer = look(thread, kToLook, Answer::give(0));
  const Nanos shown = answer.kind == Answer::Kind::wait ? answer.until : now_;
  thread.program->put(thread.argument(1), timespec_of(shown + (shows_date(clock) ? kDateOfZero : 0)));
  return answer;
}

Answer Supervisor::tell_day(Thread& thread) {
  const Answer answer = look(thread, kToLook, Answer::give(0));
  if (thread.argument(0) != 0) thread.program->put(thread.argument(0), timeval_of(now_ + kDateOfZero));
  return answer;
}

Answer Supervisor::tell_seconds(Thread& thread) { return look(thread, kToLook, seconds(thread)); }

Answer Supervisor::seconds(const Thread& thread) const {
  const std::int64_t seconds = (now_ + kDateOfZero) / kNanosInSecond;
  if (thread.argument(0) != 0) thread.program->put(thread.argument(0), seconds);
  return Answer::give(seconds);
}

// ---- Calls that wait for a time.

Answer Supervisor::sleep(Thread& thread) {
  return sleep_until(thread, now_ + nanos(thread.program->at<timespec>(thread.argument(0))));
}

Answer Supervisor::sleep_on_clock(Thread& thread) {
  const auto clock = static_cast<clockid_t>(thread.argument(0));
  if (counts_computing(clock)) return Answer::go_on();
  const Nanos time = nanos(thread.program->at<timespec>(thread.argument(2)));
  if ((thread.argument(1) & TIMER_ABSTIME) == 0) return sleep_until(thread, now_ + time);
  return sleep_until(thread, time - (shows_date(clock) ? kDateOfZero : 0));
}

Answer Supervisor::sleep_until(Thread& thread, Nanos until) {
  if (until <= now_ + kToYield) return yield(thread);
  thread.looks = 0;
  return Answer::wait(until);
}

Answer Supervisor::yield(Thread& thread) { return look(thread, kToYield, Answer::give(0).after_others()); }

Answer Supervisor::wait_for_signal(Thread&) { return Answer::wait(); }

Answer Supervisor::set_alarm(Thread& thread) {
  const auto seconds = static_cast<std::uint32_t>(thread.argument(0));
  return set_timer(
      {thread.program->id(), kSignals, -1, seconds == 0 ? kForever : now_ + seconds * kNanosInSecond, 0});
}

Answer Supervisor::set_interval(Thread& thread) {
  if (thread.argument(0) != ITIMER_REAL) return Answer::go_on();
  const auto time = thread.program->at<itimerval>(thread.argument(1));
  const Nanos first = nanos(time.it_value);
  if (thread.argument(2) != 0) thread.program->put(thread.argument(2), itimerval{});
  return set_timer(
      {thread.program->id(), kSignals, -1, first == 0 ? kForever : now_ + first, nanos(time.it_interval)});
}

Answer Supervisor::set_timer_file(Thread& thread) {
  const int file = thread.program->borrow(static_cast<int>(thread.argument(0)));
  if (file < 0) return Answer::go_on();
  const itimerspec off = {};
  timerfd_settime(file, 0, &off, nullptr);
  const auto time = thread.program->at<itimerspec>(thread.argument(2));
  Nanos at = nanos(time.it_value);
  if ((thread.argument(1) & TFD_TIMER_ABSTIME) == 0)
    at += now_;
  else if (at >= kDateOfZero)
    at -= kDateOfZero;
  if (nanos(time.it_value) == 0) at = kForever;
  return set_timer(
      {thread.program->id(), static_cast<int>(thread.argument(0)), file, at, nanos(time.it_interval)});
}

Answer Supervisor::set_timer(const Timer& timer) {
  for (Timer& old : timers_)
    if (old.program == timer.program && old.name == timer.name) old.at = kForever;
  forget_timers();
  timers_.push_back(timer);
  forget_timers();
  return Answer::give(0);
}

// ---- Calls that wait for other threads, processes or files.

/// Handles futex: locks, conditions and joins. The thread waits until a word in its memory changes. The
/// thread that changes the word cannot wake it, so we look at the word again before the node rests.
Answer Supervisor::wait_for_word(Thread& thread) {
  if (can_go_on(thread)) return Answer::give(-EAGAIN);
  Nanos until = kForever;
  if (const std::uint64_t at = thread.argument(3); at != 0) {
    const Nanos time = nanos(thread.program->at<timespec>(at));
    const bool is_span = (thread.argument(1) & FUTEX_CMD_MASK) == FUTEX_WAIT;
    const bool is_date = (thread.argument(1) & FUTEX_CLOCK_REALTIME) != 0;
    until = is_span ? now_ + time : time - (is_date ? kDateOfZero : 0);
  }
  if (until <= now_) return Answer::give(-ETIMEDOUT);
  thread.looks = 0;
  return Answer::wait(until);
}

Answer Supervisor::wait_for_child(Thread& thread) {
  const std::uint64_t options = thread.argument(thread.number() == SYS_wait4 ? 2 : 3);
  return (options & WNOHANG) != 0 || can_go_on(thread) ? Answer::go_on() : Answer::wait();
}

Answer Supervisor::wait_for_files(Thread& thread) {
  if (reads_random_numbers(thread)) return draw_into(thread, thread.argument(1), thread.argument(2));
  const Nanos wait = most_wait(thread);
  if (wait == 0 && !queue_.empty()) return Answer::go_on().after_others();
  if (can_go_on(thread)) return let_go(thread, wait == kForever ? kForever : now_ + wait);
  if (wait == 0) return look(thread, kToYield, Answer::go_on());
  thread.looked_after = calls_;
  thread.looks = 0;
  return Answer::wait(wait == kForever ? kForever : now_ + wait);
}

/// Whether Linux would have ended this repeated call with the signal.
bool Supervisor::ends_by_signal(const Thread& thread) const {
  if (!repeating_.contains(thread.program->id())) return false;
  return thread.number() == SYS_pause || thread.number() == SYS_nanosleep ||
         thread.number() == SYS_clock_nanosleep || waits_for_several(thread);
}

/// The result of a call whose files are ready. `until`: the end of its timeout.
Answer Supervisor::let_go(const Thread& thread, Nanos until) const {
  const auto ready = end_select(thread, until == kForever ? kForever : std::max<Nanos>(until - now_, 0));
  return ready ? Answer::give(*ready) : Answer::go_on();
}

/// Whether the event that a trapped call waits for has happened.
bool Supervisor::can_go_on(const Thread& thread) const {
  if (thread.number() == SYS_wait4 || thread.number() == SYS_waitid) return has_child_that_ended(thread);
  if (thread.number() == SYS_futex)
    return thread.program->at<std::uint32_t>(thread.argument(0)) !=
           static_cast<std::uint32_t>(thread.argument(2));
  const auto how = std::ranges::find(table(), thread.number(), &TrappedCall::number);
  return how->treat == &Supervisor::wait_for_files && has_ready_file(thread);
}

/// Also true if there is no child at all: then the call fails at once. A running child may be unknown to us,
/// so we look for those that have ended.
bool Supervisor::has_child_that_ended(const Thread& thread) const {
  std::vector<pid_t> children = children_of(thread.program->id());
  const bool is_any = thread.number() == SYS_waitid && thread.argument(0) != P_PID;
  const auto meant = is_any ? 0 : static_cast<pid_t>(thread.argument(thread.number() == SYS_waitid ? 1 : 0));
  if (meant > 0) std::erase_if(children, [meant](pid_t child) { return child != meant; });
  const auto has_ended = [this](pid_t child) { return std::ranges::find(ended_, child) != ended_.end(); };
  return children.empty() || std::ranges::any_of(children, has_ended);
}

/// The result of a trapped call after its timeout.
Answer Supervisor::time_over(Thread& thread) {
  if (thread.number() == SYS_futex) return Answer::give(-ETIMEDOUT);
  if (thread.number() == SYS_time) return seconds(thread);
  const auto how = std::ranges::find(table(), thread.number(), &TrappedCall::number);
  if (how->treat == &Supervisor::wait_for_files) tell_no_file_is_ready(thread);
  return Answer::give(0);
}

// ---- Random numbers.

Answer Supervisor::draw(Thread& thread) { return draw_into(thread, thread.argument(0), thread.argument(1)); }

Answer Supervisor::draw_into(Thread& thread, std::uint64_t address, std::uint64_t most) {
  const std::uint64_t size = std::min<std::uint64_t>(most, 1 << 20);
  std::vector<Block> blocks(size / sizeof(Block) + 1);
  for (Block& block : blocks) block = thread.program->draw();
  thread.program->write(address, blocks.data(), size);
  return Answer::give(static_cast<std::int64_t>(size));
}

/// Reports one processor, so that runtimes do not start more threads than can run.
Answer Supervisor::show_one_processor(Thread& thread) {
  constexpr std::uint64_t kTheFirst = 1;
  if (thread.argument(1) < sizeof kTheFirst) return Answer::go_on();
  thread.program->put(thread.argument(2), kTheFirst);
  return Answer::give(sizeof kTheFirst);
}

// ---- Threads and programs.

Answer Supervisor::pass(Thread&) { return Answer::go_on(); }

Answer Supervisor::begin_thread(Thread& thread) {
  ++expected_;
  std::uint64_t flags = thread.number() == SYS_vfork ? CLONE_VFORK : 0;
  if (thread.number() == SYS_clone) flags = thread.argument(0);
  if (thread.number() == SYS_clone3) flags = thread.program->at<std::uint64_t>(thread.argument(0));
  if ((flags & CLONE_VFORK) != 0) thread.state = Thread::State::replaced;
  return Answer::go_on();
}

Answer Supervisor::change_program(Thread& thread) {
  thread.program->changes();
  return Answer::go_on();
}

Answer Supervisor::end(Thread&) { return {.kind = Answer::Kind::end}; }

/// Notes whether the kernel repeats calls after a signal handler of the program.
Answer Supervisor::note_handler(Thread& thread) {
  struct Action {
    std::uint64_t handler;
    std::uint64_t flags;
  };
  const auto action = thread.argument(1) == 0 ? Action{} : thread.program->at<Action>(thread.argument(1));
  const bool has_handler = action.handler > 1;  // 0 and 1 are SIG_DFL and SIG_IGN
  if (has_handler && (action.flags & SA_RESTART) != 0) repeating_.insert(thread.program->id());
  return Answer::go_on();
}

Answer Supervisor::send_signal(Thread&) {
  signalled_ = true;
  return Answer::go_on();
}

// ---- Calls that virtual time does not support.

Answer Supervisor::refuse(Thread&) { return Answer::give(-ENOSYS); }

/// Replaces the port by 0, so that parallel runs each get a free port and do not conflict.
Answer Supervisor::take_any_port(Thread& thread) {
  if (std::string local = local_address(thread); !local.empty()) own_sockets_.insert(std::move(local));
  const std::uint64_t address = thread.argument(1);
  const auto family = thread.program->at<sa_family_t>(address);
  static_assert(offsetof(sockaddr_in, sin_port) == offsetof(sockaddr_in6, sin6_port));
  if (family == AF_INET || family == AF_INET6)
    thread.program->put(address + offsetof(sockaddr_in, sin_port), in_port_t{0});
  return Answer::go_on();
}

Answer Supervisor::reach_outside(Thread& thread) {
  const auto is_elsewhere = [&](int argument) {
    const auto family = thread.program->at<sa_family_t>(thread.argument(argument));
    return thread.argument(argument) != 0 && family != AF_NETLINK && family != AF_UNSPEC;
  };
  switch (thread.number()) {
    case SYS_connect:
      if (!is_elsewhere(1) || own_sockets_.contains(local_address(thread)) ||
          names_no_socket(local_address(thread)))
        return Answer::go_on();
      throw NotVirtual("it connects to a server");
    case SYS_sendto:
      if (!is_elsewhere(4)) return Answer::go_on();
      throw NotVirtual("it sends network packets");
    case SYS_timer_create:
      if (counts_computing(static_cast<clockid_t>(thread.argument(0)))) return Answer::go_on();
      throw NotVirtual("it uses timer_create");
    default:
      throw NotVirtual("it reads signals as a file");
  }
}

}  // namespace hearsay::host
