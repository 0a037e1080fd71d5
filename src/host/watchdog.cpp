// The part of `Supervisor` that detects a node which does not become idle: it loops, spins, or blocks in a
// system call that is not trapped.

#include <fmt/format.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/free_memory.hpp"
#include "host/errors.hpp"
#include "host/go_runtime.hpp"
#include "host/net/stack.hpp"
#include "host/next_call.hpp"
#include "host/supervisor.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// Thresholds for a running thread from which no intercepted ("trapped") system call arrives. They count
/// waits of `kCallTimeoutMs` each. Once a threshold is reached, the watchdog assumes:
///
///  - `kTimeoutsBeforeSwitch`: a thread that sleeps in the kernel waits for another thread, which must be
///    scheduled.
///  - `kTimeoutsBeforeUntrapped`: the sleeping thread is blocked in a call that is not trapped.
///  - `kTimeoutsBeforeLostThread`: a newly created thread has ended without making a trapped call.
constexpr int kTimeoutsBeforeSwitch = 3;
constexpr int kTimeoutsBeforeUntrapped = 200;
constexpr int kTimeoutsBeforeLostThread = 100;

/// After this much CPU time without a trapped call, the watchdog assumes that the thread spins while it waits
/// for another one.
constexpr Nanos kSpinCpuTime = kNanosInSecond / 2;

/// A node that exceeds `kMaxCalls` calls or `kMaxOutput` bytes of output in one virtual instant is considered
/// to be in a loop. These limits count work, so they do not depend on the real machine's speed.
/// `Machine::hangs_after` is the CPU time that a node may use without blocking. If it exceeds its default,
/// `kUsualHang`, both limits grow in proportion.
constexpr double kMaxCalls = 1'000'000;
constexpr double kMaxOutput = std::uint64_t{2} << 30;
constexpr Nanos kUsualHang = 20 * kNanosInSecond;

constexpr std::uint64_t kManyCalls = 10'000;

// With this many bytes in the pipe, its writer may have been blocked.
constexpr std::size_t kFullPipe = 32'768;

/// Returns the bytes of memory that one node may use: half of the limit of the real machine, its container or
/// `ulimit -m`.
double max_memory_of_node() {
  const auto machine = static_cast<double>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
  return std::min({machine, memory_of_container(), memory_by_ulimit().value_or(machine)}) / 2;
}

std::string where_asleep(const Thread& thread) {
  constexpr std::pair<int, std::string_view> kNames[] = {
      {SYS_fcntl, "fcntl"}, {SYS_flock, "flock"},     {SYS_futex, "futex"}, {SYS_msgrcv, "msgrcv"},
      {SYS_semop, "semop"}, {SYS_sendmsg, "sendmsg"}, {SYS_write, "write"}, {SYS_openat, "openat"}};
  const ProcessStatus status = status_of(thread.id);
  if (status.state == 'T')
    return fmt::format(
        R"(a signal such as SIGSTOP has stopped its thread "{}". To stop a node, use the fault "pause")",
        status.name);
  if (status.state == 't') return fmt::format(R"(a debugger has stopped its thread "{}")", status.name);
  const long number =
      std::strtol(read_small_file(fmt::format("/proc/{}/syscall", thread.id)).c_str(), nullptr, 10);
  const auto known = std::ranges::find(kNames, number, &std::pair<int, std::string_view>::first);
  return fmt::format("its thread \"{}\" waits in the system call {}", status.name,
                     known == std::end(kNames) ? std::to_string(number) : std::string(known->second));
}

[[noreturn]] void throw_no_progress(Nanos idle, const Thread* thread) {
  throw NotVirtual(fmt::format("it has made no progress for {} s{}", idle / kNanosInSecond,
                               thread == nullptr ? "" : ": " + where_asleep(*thread)));
}

}  // namespace

/// Returns how long, in real time, a node may neither compute nor make a trapped call. It allows for a slow
/// disk.
Nanos Supervisor::max_idle_time() const { return std::max(3 * machine_.hangs_after, 5 * kNanosInSecond); }

/// Waits until `is_done` reports that the kernel has finished something for `thread`, which normally takes
/// microseconds. It counts its sleeps instead of reading a clock, so that time during which Hearsay is
/// suspended does not count.
void Supervisor::await(const Thread& thread, const std::function<bool()>& is_done) const {
  constexpr Nanos kYields = 1'000;
  for (Nanos tries = 0; !is_done(); ++tries) {
    if (tries < kYields) {
      sched_yield();
      continue;
    }
    throw_if_abandoned();
    if (!machine_.has_debugger && (tries - kYields) * kNanosInMillisecond > max_idle_time())
      throw_no_progress(max_idle_time(), &thread);
    usleep(1'000);
  }
}

void Supervisor::throw_if_abandoned() const {
  if (is_abandoned_ && is_abandoned_()) throw Abandoned();
}

Nanos Supervisor::computed() const {
  Nanos sum = 0;
  for (const auto& process : machine_.processes) sum += process->computed();
  return sum;
}

void Supervisor::enforce_memory_limit() const {
  double sum = 0;
  for (const auto& process : machine_.processes) sum += anonymous_memory(process->id());
  if (sum > max_memory_of_node())
    throw OutOfMemory(
        fmt::format("uses more than {:.0f} MiB of memory, which is half of what Hearsay has here",
                    max_memory_of_node() / (1 << 20)));
}

/// Throws `NeverPauses` if the node has done too much work in this instant. A loop with expensive iterations
/// would need hours to reach `kMaxCalls`, so the CPU time is limited, too. That limit is well above
/// `hangs_after`, since a correct program may do several long computations in one instant.
void Supervisor::enforce_cpu_limit() {
  const double scale = std::max(1.0, static_cast<double>(machine_.hangs_after) / kUsualHang);
  const Nanos now = computed();
  if (!instant_.computed) instant_.computed = now;
  if (static_cast<double>(instant_.calls) >= scale * kMaxCalls ||
      static_cast<double>(machine_.standard.written() - instant_.first_byte) > scale * kMaxOutput ||
      now - *instant_.computed - kUsualHang > machine_.hangs_after)
    throw NeverPauses();
}

/// Checks the limits on packets, memory and work. Call this at each trapped call. After `kManyCalls` calls in
/// one instant, the node may use only `hangs_after` more CPU time.
void Supervisor::detect_loops() {
  constexpr std::uint64_t kSome = 100;
  constexpr std::uint64_t kCallsPerMemoryCheck = 256;
  if (machine_.network != nullptr && machine_.network->is_flooded()) throw Floods();
  if (machine_.calls % kCallsPerMemoryCheck == 0) enforce_memory_limit();
  const std::uint64_t calls = ++instant_.calls;
  if (calls % kSome != 0) return;
  throw_if_abandoned();
  enforce_cpu_limit();
  if (calls % kManyCalls != 0) return;
  if (calls == kManyCalls) instant_.computed_in_calls = computed();
  if (computed() - instant_.computed_in_calls > machine_.hangs_after) throw NeverPauses();
}

/// Detects a loop that only computes and logs. Its writes are trapped calls, but it never waits, so it counts
/// as hung after `hangs_after`. Reading the CPU time takes a system call, so it is only sampled.
void Supervisor::check_log_burst(const seccomp_data& call) {
  constexpr std::uint64_t kWritesPerSample = 4;
  const auto descriptor = static_cast<int>(call.args[0]);
  if ((call.nr != SYS_write && call.nr != SYS_writev) ||
      (descriptor != STDOUT_FILENO && descriptor != STDERR_FILENO)) {
    log_burst_ = {};
    return;
  }
  if (++log_burst_.writes % kWritesPerSample != 0) return;
  const Nanos now = computed();
  if (!log_burst_.computed) log_burst_.computed = now;
  if (now - *log_burst_.computed > machine_.hangs_after) throw NeverPauses();
}

/// Records the call in `Machine::busy_loop` if its thread has been polling for long. Each forced sleep of a
/// polling thread is a little longer than the last, so `kManyWaits` of them add up to about a second.
void Supervisor::detect_busy_loop(const Thread& thread, const TrappedCall& row) {
  constexpr int kManyWaits = 450;
  if (thread.busy_waits < kManyWaits) return;
  ++machine_.busy_loop.calls;
  machine_.busy_loop.names.insert(
      thread.process->is_in_vdso(thread.call.data.instruction_pointer) ? "clock_gettime" : row.name);
}

/// Resets the work counters in `instant_`, unless the node seems to be in a loop. Call this when the node
/// becomes idle.
///
/// Hearsay makes a thread that has read the clock often sleep briefly, and the node then counts as idle. A
/// runtime such as Node.js reads the clock regularly. If each such sleep reset the counters, an endless loop
/// would never reach a limit, virtual time would crawl, and the run would take days. So if a lot of work
/// preceded such a sleep, the counters are kept. A few lines of output count as a lot of work, since a logger
/// reads the clock for each line.
void Supervisor::end_instant(std::uint64_t bytes_of_output) {
  constexpr std::uint64_t kMuchOutput = 512;
  Nanos polls_until = 0;
  for (const auto& thread : machine_.threads)
    if (thread->state == Thread::State::waiting && thread->polls > 0)
      polls_until = std::max(polls_until, thread->wait.until);
  if (polls_until > 0 && bytes_of_output >= kMuchOutput) instant_.extended_until = polls_until;
  if (polls_until > 0 && instant_.computed) {
    const Nanos before = instant_.computed_at_rest.value_or(*instant_.computed);
    const Nanos now = instant_.computed_at_rest.emplace(computed());
    if (machine_.calls - first_call_ >= kManyCalls || now - before > kNanosInSecond)
      instant_.extended_until = polls_until;
  }
  if (machine_.now < instant_.extended_until) return;
  instant_ = {.first_byte = machine_.standard.written()};
  for (const auto& thread : machine_.threads) thread->calls = 0;
}

/// Picks the thread that is computing, or else the one that made the most calls. A thread that waits for its
/// `vfork` child ranks last, since a tracer cannot stop it to capture its stack.
const Thread* Supervisor::looping_thread() const {
  const auto rank = [](const auto& thread) {
    const bool computes = thread->state == Thread::State::running && status_of(thread->id).state == 'R';
    return std::tuple(computes, thread->state != Thread::State::vforked, thread->calls);
  };
  const auto first = std::ranges::max_element(machine_.threads, {}, rank);
  return first == machine_.threads.end() ? nullptr : first->get();
}

void Supervisor::release(const Thread& thread) const {
  seccomp_notif_resp response = {.id = thread.call.id, .val = 0, .error = -EINTR, .flags = 0};
  listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_SEND, &response);
}

/// Call this while a thread spins. Advances the node's clock until its next sleeping thread wakes, within a
/// small limit, and returns whether it did. The spinning thread may be waiting for one that sleeps briefly,
/// as when Erlang starts. This is done only on a virtual network, since such a node cannot be run in real
/// time instead. For Go, the clock advances in larger increments, since Go preempts a spinning goroutine only
/// after 10 ms.
bool Supervisor::advance_past_spinner() {
  constexpr Nanos kMaxSteps = 100;
  if (machine_.network == nullptr) return false;
  const Nanos step = (wake_all_sysmons(machine_) ? 10 : 1) * kNanosInMillisecond;
  Nanos next = kForever;
  for (const auto& thread : machine_.threads)
    if (thread->state == Thread::State::waiting) next = std::min(next, thread->wait.until);
  if (next - machine_.began > kMaxSteps * step) return false;
  machine_.now = std::max(machine_.now, next) + step;
  return true;
}

/// Handles a timeout in the wait for a trapped call. The running thread may be computing, may be blocked on a
/// full output pipe, or may have ended. It may also be blocked in a call that is not trapped, or be stopped
/// by a signal.
void Supervisor::handle_call_timeout() {
  throw_if_abandoned();
  enforce_memory_limit();
  const std::uint64_t written = machine_.standard.written();
  machine_.standard.drain();
  enforce_cpu_limit();
  const auto is_traced = [](const auto& thread) { return status_of(thread->id).is_traced; };
  if (machine_.has_debugger && (serve_debugger(0) || std::ranges::any_of(machine_.threads, is_traced)))
    return;
  if (++call_timeouts_.in_a_row == 1) call_timeouts_.computed = computed();
  const Nanos computing = computed() - call_timeouts_.computed;
  if (machine_.standard.written() >= written + kFullPipe && computing <= machine_.hangs_after)
    return machine_.standard.widen();
  const Nanos total = call_timeouts_.computed + computing;
  call_timeouts_.idle =
      std::exchange(call_timeouts_.last_computed, total) == total ? call_timeouts_.idle + 1 : 0;
  const Thread* asleep = nullptr;
  const Thread* awake = nullptr;
  for (const auto& thread : machine_.threads) {
    if (thread->state != Thread::State::running) continue;
    const ProcessStatus status = status_of(thread->id);
    if (status.has_ended()) note_end(*thread->process);
    if (status.has_ended()) return forget(*thread);
    (status.state == 'S' || status.state == 'T' ? asleep : awake) = thread.get();
  }
  // A notification is pending, so the thread only sleeps in a call that has just been trapped.
  if (poll(watched_.data(), 1, 0) > 0) return;
  const bool is_stuck = asleep != nullptr && awake == nullptr;
  if (is_stuck && ++call_timeouts_.asleep > kTimeoutsBeforeUntrapped) throw NotVirtual(where_asleep(*asleep));
  if (is_stuck ? call_timeouts_.in_a_row >= kTimeoutsBeforeSwitch
               : awake != nullptr && (computing > kSpinCpuTime || awake == spinner_)) {
    spinner_ = is_stuck ? asleep : awake;
    ++events_;
    if (schedule_next_thread() || (!is_stuck && advance_past_spinner() && schedule_next_thread())) {
      call_timeouts_.in_a_row = call_timeouts_.asleep = 0;
      return;
    }
  }
  if (asleep == nullptr && awake == nullptr && call_timeouts_.in_a_row > kTimeoutsBeforeLostThread)
    pending_thread_.reset();
  if (computing > machine_.hangs_after) throw NeverPauses();
  if (call_timeouts_.idle * kNanosInMillisecond * kCallTimeoutMs > max_idle_time())
    throw_no_progress(max_idle_time(), awake != nullptr ? awake : asleep);
}

}  // namespace hearsay::host
