// The scheduler's main loop: it receives a trapped call, runs its handler, and resumes the next thread.

#include "host/supervisor.hpp"

#include <fmt/format.h>
#include <linux/sched.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <sys/syscall.h>
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "base/check.hpp"
#include "host/errors.hpp"
#include "host/go_runtime.hpp"
#include "host/net/stack.hpp"
#include "host/next_call.hpp"
#include "host/process_table.hpp"
#include "host/syscalls/disk.hpp"
#include "host/syscalls/disk_faults.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/table.hpp"
#include "host/syscalls/timers.hpp"

namespace hearsay::host {

Supervisor::Supervisor(Machine machine, pid_t process, Files files, std::function<bool()> is_abandoned)
    : machine_(std::move(machine)),
      first_process_(process),
      is_abandoned_(std::move(is_abandoned)),
      scheduler_random_(machine_.randomness.with("turns").block(0, 0, 0, 0)[0]) {
  machine_.processes.push_back(std::make_unique<Process>(process, machine_.randomness.with(0)));
  output_ = files.known(STDOUT_FILENO);
  HEARSAY_CHECK(!output_.expired(), "a node starts without a standard output");
  machine_.processes[0]->files = std::move(files);
  machine_.threads.push_back(std::make_unique<Thread>(Thread{
      .id = process, .process = machine_.processes[0].get(), .local_id = machine_.processes[0]->local_id}));
}

Supervisor::~Supervisor() {
  stop_waiting_for_calls();
  for (const auto& process : machine_.processes) process->kill();
  for (const auto& process : machine_.processes) process->wait_for_end();
  for (const auto& process : machine_.processes) machine_.ended.push_back(process->id());
  for (const pid_t process : machine_.ended)
    if (process != first_process_) reap_if_orphan(process, machine_.process_table);
}

void Supervisor::run(Tick now) {
  StreamEnd& standard = machine_.standard;
  machine_.began = machine_.now = std::max(machine_.now, machine_.boot.up_at_zero + now * 1000);
  ++events_;
  first_call_ = machine_.calls;
  call_timeouts_ = {};
  log_burst_ = {};
  Process* const late = has_news() ? nullptr : overslept(machine_);
  const std::size_t written = standard.untaken().size();
  const auto reads_input = [](const auto& thread) {
    return thread->state == Thread::State::waiting && thread->wait.reads_input;
  };
  if (std::ranges::none_of(machine_.threads, reads_input)) standard.flush();
  standard.news_seen();
  fire_timers(machine_);
  signal_owners(machine_);
  work();
  HEARSAY_CHECK(machine_.processes.empty() || machine_.has_stopped || !is_running(),
                "virtual time would advance while a thread is running");
  rest();
  if (standard.is_full())
    throw NotVirtual(fmt::format("it writes more than {} MiB without a pause", StreamEnd::kMaxUntaken >> 20));
  end_instant(standard.untaken().size() - written);
  // Hearsay extends the sleeps of Go's monitor thread, sysmon, while it assumes that the program has a free
  // logical processor. If the program produced output only when such a sleep ended, that assumption was
  // wrong. From now on, its sysmon must wake on time.
  for (const auto& process : machine_.processes)
    process->needs_sysmon |= process.get() == late && standard.untaken().size() > written;
}

void Supervisor::step_clock(Nanos step) {
  machine_.date_of_boot += step;
  for (const auto& process : machine_.processes) process->set_date(machine_.date_of_boot);
  for (const auto& thread : machine_.threads)
    if (SyscallWait& wait = thread->wait; wait.ends_at_date && wait.until != kForever) wait.until -= step;
  step_timers(machine_, step);
  next_ = 0;
}

bool Supervisor::has_news() const {
  return machine_.standard.has_news() || *machine_.has_news || machine_.has_new_signals ||
         (machine_.network != nullptr && machine_.network->unix_socket_activity != unix_socket_activity_);
}

/// Schedules threads until none can make progress, or the node has ended or stopped.
void Supervisor::work() {
  await_debugger();
  while (!machine_.processes.empty() && !machine_.has_stopped) {
    if (is_running())
      receive_notification();
    else if (machine_.has_new_signals)
      notice_signals();
    else if (std::exchange(machine_.has_written, false))
      count_work();
    else if (!schedule_next_thread() && !machine_.has_written)
      return;
  }
}

void Supervisor::count_work() {
  ++machine_.calls;
  ++events_;
}

/// Finishes a `run`: transfers the pending input and output, and computes the node's next wake-up time.
void Supervisor::rest() {
  machine_.standard.flush();
  machine_.standard.drain(output_.expired());
  if (machine_.network != nullptr && machine_.processes.empty()) machine_.standard.end_line();
  *machine_.has_news = machine_.has_new_signals = false;
  if (net::Stack* network = machine_.network; network != nullptr && network->unix_socket_activity) {
    if (machine_.calls > first_call_) ++*network->unix_socket_activity;
    unix_socket_activity_ = network->unix_socket_activity;
  }
  wake_needed_sysmons(machine_);
  Nanos next = kForever;
  for (const auto& thread : machine_.threads)
    if (thread->state == Thread::State::waiting) next = std::min(next, thread->wait.until);
  for (const Timer& timer : machine_.timers) next = std::min(next, timer.at);
  next_ = next == kForever || machine_.has_stopped ? kNever : (next - machine_.boot.up_at_zero + 999) / 1000;
}

// ---- Receiving calls.

bool Supervisor::is_running(const Thread* except) const {
  return pending_thread_ || std::ranges::any_of(machine_.threads, [except](const auto& thread) {
           return thread->state == Thread::State::running && thread.get() != except;
         });
}

void Supervisor::receive_notification() {
  if (!early_calls_.empty()) {
    const seccomp_notif call = early_calls_.back();
    early_calls_.pop_back();
    return handle_notification(call);
  }
  if (call_timeouts_.in_a_row == 0 && !machine_.has_debugger)
    if (const std::optional<seccomp_notif> call = wait_for_call(machine_.listener.number(), kCallTimeoutMs))
      return handle_notification(*call);
  watched_.assign(1, {machine_.listener.number(), POLLIN, 0});
  for (const auto& process : machine_.processes) watched_.push_back({process->handle(), POLLIN, 0});
  if (poll(watched_.data(), watched_.size(), kCallTimeoutMs) == 0) return handle_call_timeout();
  if ((watched_[0].revents & POLLIN) == 0) return forget_ended();
  seccomp_notif call = {};
  if (ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_RECV, &call) == 0 &&
      !(machine_.has_debugger && reclaim_set_aside_call(call)))
    handle_notification(call);
}

/// The fast path for calls that need no scheduling (see `is_immediate`). Returns whether it has completed
/// `call`. A thread that makes only such calls may be busy-waiting for another thread, so after `kMaxInARow`
/// of them, they take the normal path.
bool Supervisor::handle_immediately(Thread& thread, const seccomp_notif& call) {
  constexpr std::uint64_t kMaxInARow = 10'000;
  constexpr std::uint64_t kSome = 100;
  const TrappedCall& row = trapped_call(call.data.nr, machine_.network != nullptr);
  immediate_calls_ = is_immediate(machine_, row, call.data) ? immediate_calls_ + 1 : 0;
  if (immediate_calls_ == 0 || immediate_calls_ > kMaxInARow || thread.process->may_be_new() ||
      thread.state != Thread::State::running ||
      (row.files != OnFiles::immediate && has_disk_faults(machine_)))
    return false;
  if (immediate_calls_ % kSome == 0) {
    throw_if_abandoned();
    enforce_cpu_limit();
  }
  thread.call = call;
  Syscall immediate(machine_, thread);
  note_last_change(machine_);
  track_write(immediate);
  const SyscallResult answer = row.is_write ? SyscallResult::go_on() : row.handle(immediate);
  if (answer.kind == SyscallResult::Kind::wait) return false;
  send(thread, answer);
  return true;
}

/// Records a trapped call, and handles it unless its thread is preempted. While several threads run, the
/// order of their calls is nondeterministic. So no handler runs until all other threads are blocked, too.
void Supervisor::handle_notification(const seccomp_notif& call) {
  call_timeouts_.in_a_row = call_timeouts_.idle = 0;
  count_call(call.data.nr);
  const auto id = static_cast<pid_t>(call.pid);
  const auto known = std::ranges::find(machine_.threads, id, &Thread::id);
  if (known != machine_.threads.end() && handle_immediately(**known, call)) return;
  count_work();
  Thread& thread = known == machine_.threads.end() ? add_thread(id) : **known;
  thread.call = call;
  thread.state = Thread::State::unhandled;
  thread.has_signal = thread.is_stalled = false;
  ++thread.calls;
  if (!machine_.born) machine_.born = machine_.now;
  thread.earlier_clock_reads = std::exchange(thread.clock_reads, 0);
  if (spinner_ == &thread) spinner_ = nullptr;
  detect_loops();
  check_log_burst(call.data);
  await_debugger();
  if (thread.process->may_be_new()) begin_program(thread);
  // If this thread has just killed another process, that process must end before the call is handled.
  if (machine_.has_new_signals && machine_.processes.size() > 1 && !is_running(spinner_)) notice_signals();
  if (is_running(spinner_))
    overlapped_ = true;
  else if (!std::exchange(overlapped_, false) && !is_preempted(thread))
    handle(thread);
}

/// Decides, from the seed, whether `thread` is preempted at its current call. That is more likely at a write,
/// where most races show: a write is slow, and often comes between a check and an action.
bool Supervisor::is_preempted(const Thread& thread) {
  constexpr unsigned kAtWrite = 3;
  constexpr unsigned kElsewhere = 16;
  if (machine_.threads.size() == 1 || !machine_.defers_signals || spinner_ != nullptr) return false;
  return scheduler_random_() % (trapped_call(thread.call.data.nr, machine_.network != nullptr).is_write
                                    ? kAtWrite
                                    : kElsewhere) ==
         0;
}

/// Returns how long the `stall` faults, which delay random system calls, delay the current call, or 0. `row`
/// describes that call. The random numbers are independent of `scheduler_random_`, so if no call is delayed,
/// threads run in the same order as without the faults.
Nanos Supervisor::stall_before(const TrappedCall& row) const {
  constexpr std::array kOthers = {SYS_read, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg, SYS_connect};
  constexpr std::uint32_t kHalvings = 12;
  if (machine_.stalls.empty() || machine_.now < machine_.traces.until ||
      (!row.is_write && !std::ranges::contains(kOthers, row.number)))
    return 0;
  const RandomKey key = machine_.randomness.with("stalls").with(machine_.calls);
  Nanos sum = 0;
  for (std::uint32_t i = 0; i < machine_.stalls.size(); ++i)
    if (const RandomBlock drawn = key.block(i, 0, 0, 0);
        std::ldexp(drawn[0], -32) < machine_.stalls[i].probability)
      sum += machine_.stalls[i].longest * 1000 >> drawn[1] % kHalvings;
  return sum;
}

void Supervisor::handle(Thread& thread) {
  Syscall call(machine_, thread);
  const TrappedCall& row = trapped_call(call.number(), machine_.network != nullptr);
  thread.process->last_caller = thread.id;
  detect_busy_loop(thread, row);
  note_last_change(machine_);
  note_bound_socket(machine_);
  take_passed_files(machine_);
  signal_owners(machine_);
  if (const Nanos stall =
          std::exchange(thread.is_stalled, false) ? 0 : stall_before(row) + plan_disk_faults(call);
      stall > 0) {
    thread.is_stalled = true;
    thread.process->output.add_stall(stall);
    return settle(thread, SyscallResult::wait({.until = call.after(stall)}));
  }
  machine_.has_stopped |= machine_.stops_before && is_stop_before(call, row);
  if (machine_.has_stopped) return settle(thread, SyscallResult::wait({}));
  if (const std::optional<SyscallResult> failure = apply_disk_error(call)) return settle(thread, *failure);
  track_write(call);
  settle(thread, row.handle(call));
}

// ---- Completing calls.

/// Applies the result of a handler: blocks the thread, lets other threads go first, or resumes it.
void Supervisor::settle(Thread& thread, const SyscallResult& answer) {
  if (answer.kind == SyscallResult::Kind::wait) {
    thread.state = Thread::State::waiting;
    thread.wait = answer.waits;
    thread.waits_since = machine_.calls;
    if (!answer.waits.is_parked) thread.blocked_at = machine_.now;
    thread.busy_waits =
        thread.polls > std::exchange(thread.polls_at_wait, thread.polls) ? thread.busy_waits + 1 : 0;
    thread.attempted = events_;
    return;
  }
  if (answer.kind != SyscallResult::Kind::yield) return resume(thread, answer);
  thread.state = Thread::State::ready;
  thread.result = answer.result;
  if (machine_.has_new_signals) notice_signals();
  if (!is_running(spinner_) && !schedule_next_thread(&thread)) try_to_run(thread);
}

/// Sends the response to a trapped call. Returns false if a signal has already ended the call or the thread.
bool Supervisor::send(const Thread& thread, const SyscallResult& answer) const {
  seccomp_notif_resp response = {};
  response.id = thread.call.id;
  if (answer.kind != SyscallResult::Kind::give)
    response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  else if (answer.result < 0)
    response.error = static_cast<std::int32_t>(answer.result);
  else
    response.val = answer.result;
  return listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_SEND, &response) == 0;
}

void Supervisor::resume(Thread& thread, const SyscallResult& answer) {
  HEARSAY_CHECK(answer.kind != SyscallResult::Kind::wait && answer.kind != SyscallResult::Kind::yield,
                "a thread is resumed before its system call has a result");
  if (machine_.has_new_signals && machine_.defers_signals) await_sleep(thread);
  if (last_process_ != thread.process && last_process_ != nullptr)
    machine_.now = std::max(machine_.now, last_process_->clock());
  last_process_ = thread.process;
  thread.state = Thread::State::running;
  thread.has_signal = false;
  thread.process->resume_at(machine_.now);
  if (!send(thread, answer)) return;
  if (answer.kind == SyscallResult::Kind::fork) {
    pending_thread_ = {thread.process, thread.id, (answer.result & CLONE_THREAD) == 0};
    thread.vfork_child = 0;
    if ((answer.result & CLONE_VFORK) != 0) thread.state = Thread::State::vforked;
  } else if (answer.kind == SyscallResult::Kind::exit) {
    await_exit(thread);
  } else if (answer.kind == SyscallResult::Kind::exit_all) {
    await(thread, [&] {
      if (thread.process->wait_for_end(1)) return true;
      machine_.standard.drain();
      return false;
    });
    forget_ended();
  }
}

// ---- Choosing the next thread.

/// Tries the runnable threads, except `not_to`, in a random order from the seed, until one makes progress.
/// Returns whether one did.
bool Supervisor::schedule_next_thread(const Thread* not_to) {
  candidates_.clear();
  for (const auto& thread : machine_.threads) {
    const bool may_end = thread->has_signal || thread->wait.until <= machine_.now ||
                         (thread->wait.attempt != nullptr && thread->attempted != events_);
    const bool may_go_on = thread->state == Thread::State::unhandled ||
                           thread->state == Thread::State::ready ||
                           (thread->state == Thread::State::waiting && may_end);
    if (may_go_on && thread.get() != not_to) candidates_.push_back(thread.get());
  }
  while (!candidates_.empty()) {
    if (candidates_.size() > 1)
      std::swap(candidates_.back(), candidates_[scheduler_random_() % candidates_.size()]);
    Thread& thread = *candidates_.back();
    candidates_.pop_back();
    if (try_to_run(thread)) return true;
  }
  return false;
}

bool Supervisor::try_to_run(Thread& thread) {
  // Not even a signal ends the delay that a fault has imposed on a call.
  if (thread.is_stalled && thread.wait.until > machine_.now) return false;
  if (thread.state == Thread::State::unhandled || thread.is_stalled) {
    ++events_;
    handle(thread);
    return true;
  }
  const std::optional<SyscallResult> answer =
      thread.state == Thread::State::ready ? SyscallResult::give(thread.result) : end_of_wait(thread);
  if (answer) settle(thread, *answer);
  return answer.has_value();
}

/// Returns the result of a blocked call, or nothing if it must keep waiting. As in Linux, the awaited event
/// takes precedence over the timeout, and the timeout over a signal.
std::optional<SyscallResult> Supervisor::end_of_wait(Thread& thread) {
  Syscall call(machine_, thread);
  const SyscallWait& wait = thread.wait;
  if (wait.attempt != nullptr && std::exchange(thread.attempted, events_) != events_)
    if (std::optional<SyscallResult> answer = wait.attempt(call)) return answer;
  if (wait.until <= machine_.now)
    return wait.on_timeout != nullptr ? wait.on_timeout(call) : SyscallResult::give(0);
  if (!std::exchange(thread.has_signal, false)) return {};
  return wait.on_signal != nullptr ? wait.on_signal(call) : SyscallResult::go_on();
}

}  // namespace hearsay::host
