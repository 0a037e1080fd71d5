// Emulates futexes, which underlie mutexes, condition variables and joins. The host keeps the wait queues, so
// no thread waits in the kernel.

#include "host/syscalls/futex.hpp"

#include <linux/futex.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

int futex_operation(const seccomp_data& call) { return static_cast<int>(call.args[1]) & FUTEX_CMD_MASK; }

std::uint32_t futex_bits(const seccomp_data& call) {
  const bool has_bits =
      futex_operation(call) == FUTEX_WAIT_BITSET || futex_operation(call) == FUTEX_WAKE_BITSET;
  return has_bits ? static_cast<std::uint32_t>(call.args[5]) : FUTEX_BITSET_MATCH_ANY;
}

void wake_thread(Thread& thread) {
  thread.state = Thread::State::ready;
  thread.result = 0;
}

/// Returns the threads of the calling process that wait on `futex`, the longest-waiting first.
std::vector<Thread*> waiters_of(const Syscall& call, std::uint64_t futex) {
  std::vector<Thread*> waiters;
  for (const auto& thread : call.machine.threads)
    if (thread->state == Thread::State::waiting && thread->wait.futex == futex &&
        thread->process == &call.process &&
        (futex_bits(thread->call.data) & futex_bits(call.thread.call.data)) != 0)
      waiters.push_back(thread.get());
  std::ranges::stable_sort(waiters, {}, &Thread::waits_since);
  return waiters;
}

/// Wakes at most `max` waiters on `futex`, and returns their number. Another process may map a shared futex
/// at another address, so its waiters are woken if their futex's value has changed.
int wake_futex(const Syscall& call, std::uint64_t futex, int max) {
  int woken = 0;
  for (Thread* thread : waiters_of(call, futex)) {
    if (woken >= max) break;
    wake_thread(*thread);
    ++woken;
  }
  if ((call.argument(1) & FUTEX_PRIVATE_FLAG) == 0 && call.machine.processes.size() > 1)
    wake_changed_futexes(call.machine);
  return woken;
}

SyscallResult wait_for_futex(Syscall& call) {
  std::uint32_t value = 0;
  if (!call.process.read(call.argument(0), &value, sizeof value)) return SyscallResult::give(-EFAULT);
  const auto time = call.get<timespec>(3);
  if (!is_valid(time)) return SyscallResult::give(-EINVAL);
  if (value != static_cast<std::uint32_t>(call.argument(2))) return SyscallResult::give(-EAGAIN);
  Nanos timeout = call.argument(3) == 0 ? kForever : nanos(time);
  const bool is_absolute = timeout != kForever && futex_operation(call.thread.call.data) == FUTEX_WAIT_BITSET;
  const bool is_date = is_absolute && (call.argument(1) & FUTEX_CLOCK_REALTIME) != 0;
  if (is_absolute) timeout = std::max<Nanos>(call.machine.instant_of(time, is_date) - call.now(), 0);
  return call.wait_for({.on_timeout = [](Syscall&) { return SyscallResult::give(-ETIMEDOUT); },
                        .futex = call.argument(0),
                        .ends_at_date = is_date,
                        .is_parked = true},
                       timeout);
}

SyscallResult requeue_futex(Syscall& call) {
  const bool compares = futex_operation(call.thread.call.data) == FUTEX_CMP_REQUEUE;
  if (compares && call.get<std::uint32_t>(0) != static_cast<std::uint32_t>(call.argument(5)))
    return SyscallResult::give(-EAGAIN);
  const int woken = wake_futex(call, call.argument(0), call.integer(2));
  int moved = 0;
  for (Thread* thread : waiters_of(call, call.argument(0))) {
    if (moved >= call.integer(3)) break;
    thread->wait.futex = call.argument(4);
    ++moved;
  }
  return SyscallResult::give(woken + moved);
}

/// Emulates FUTEX_WAKE_OP, which changes a second futex, and also wakes its waiters if its old value passes a
/// test.
SyscallResult change_and_wake_futex(Syscall& call) {
  const int code = call.integer(5);
  // Sign-extends a 12-bit field.
  const auto field = [code](int shift) { return (code << (20 - shift)) >> 20; };
  const int operand = code < 0 ? 1 << (field(12) & 31) : field(12);
  const int old = call.get<int>(4);
  const int sum = static_cast<int>(static_cast<unsigned>(old) + static_cast<unsigned>(operand));
  const std::vector<int> changed = {operand, sum, old | operand, old & ~operand, old ^ operand};
  const std::vector<bool> passes = {old == field(0), old != field(0),
                                    old<field(0), old <= field(0), old> field(0), old >= field(0)};
  const auto change = static_cast<std::size_t>(code >> 28 & 7);
  const auto test = static_cast<std::size_t>(code >> 24 & 15);
  if (change >= changed.size() || test >= passes.size()) return SyscallResult::give(-ENOSYS);
  call.put(4, changed[change]);
  const int woken = wake_futex(call, call.argument(0), call.integer(2));
  return SyscallResult::give(woken +
                             (passes[test] ? wake_futex(call, call.argument(4), call.integer(3)) : 0));
}

/// Handles `futex`. Waits, wakes and requeues are emulated. Priority-inheritance futexes are passed to the
/// kernel. If a thread blocks on one, watchdog.cpp notices it and throws `NotVirtual`, since the program
/// cannot run in virtual time.
SyscallResult on_futex(Syscall& call) {
  switch (futex_operation(call.thread.call.data)) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      return wait_for_futex(call);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
      return SyscallResult::give(wake_futex(call, call.argument(0), std::max(call.integer(2), 1)));
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE:
      return requeue_futex(call);
    case FUTEX_WAKE_OP:
      return change_and_wake_futex(call);
    default:
      return SyscallResult::go_on();
  }
}

}  // namespace

void wake_changed_futexes(Machine& machine) {
  for (const auto& thread : machine.threads) {
    const seccomp_data& call = thread->call.data;
    const bool is_shared = (call.args[1] & FUTEX_PRIVATE_FLAG) == 0;
    if (thread->state == Thread::State::waiting && thread->wait.futex != 0 && is_shared &&
        thread->process->at<std::uint32_t>(call.args[0]) != static_cast<std::uint32_t>(call.args[2]))
      wake_thread(*thread);
  }
}

SyscallFamily futex_calls() { return {{HEARSAY_CALL(futex), on_futex}}; }

}  // namespace hearsay::host
