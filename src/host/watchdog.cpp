// What the supervisor does if a node does not come to rest.

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <string_view>
#include <utility>

#include "base/free_memory.hpp"
#include "host/arch/system_calls.hpp"
#include "host/errors.hpp"
#include "host/go_runtime.hpp"
#include "host/limits.hpp"
#include "host/net/stack.hpp"
#include "host/supervisor.hpp"

namespace hearsay::host {
namespace {

/// Each limit is a number of silences. After it we assume: the sleeping thread waits for one that has no turn
/// yet; it waits in a call that we do not trap; a started thread has ended unseen; no call will ever come.
constexpr int kForAnother = 3;
constexpr int kForUnknown = 200;
constexpr int kForNobody = 100;
constexpr int kForNothing = 6000;

/// After this much computing we assume that the thread waits for another one in a loop.
constexpr Nanos kSpins = kNanosInSecond / 2;

/// A program that reads a file until it changes, and does nothing else, makes calls without end. We assume
/// that after so many calls in one instant, or after the computing that means a hang.
constexpr std::uint64_t kMostCalls = 1'000'000;

constexpr std::size_t kFullPipe = 32'768;  // bytes; from here on, a writer may wait for room
constexpr std::size_t kMostInOneInstant = std::size_t{128} << 20;  // bytes of output

std::string where_asleep(const Thread& thread) {
  constexpr std::pair<int, std::string_view> kNames[] = {
      {SYS_fcntl, "fcntl"}, {SYS_flock, "flock"},     {SYS_futex, "futex"}, {SYS_msgrcv, "msgrcv"},
      {SYS_semop, "semop"}, {SYS_sendmsg, "sendmsg"}, {SYS_write, "write"}, {SYS_openat, "openat"}};
  const long number =
      std::strtol(read_small_file(fmt::format("/proc/{}/syscall", thread.id)).c_str(), nullptr, 10);
  const auto known = std::ranges::find(kNames, number, &std::pair<int, std::string_view>::first);
  return fmt::format("its thread \"{}\" waits in the system call {}", status_of(thread.id).name,
                     known == std::end(kNames) ? std::to_string(number) : std::string(known->second));
}

}  // namespace

void Supervisor::mind_caller() const {
  if (is_abandoned_ && is_abandoned_()) throw Abandoned();
}

Nanos Supervisor::computed() const {
  Nanos sum = 0;
  for (const auto& process : machine_.processes) sum += process->computed();
  return sum;
}

void Supervisor::mind_memory() const {
  double sum = 0;
  for (const auto& process : machine_.processes) sum += memory_of_its_own(process->id());
  if (sum > most_memory_of_node())
    throw OutOfMemory(
        fmt::format("uses more than {:.0f} MiB of memory, which is half of what Hearsay has here",
                    most_memory_of_node() / (1 << 20)));
}

/// Looks once in many calls how long the node has computed since the first time that it looked.
void Supervisor::mind_loops() {
  constexpr std::uint64_t kSome = 100;
  constexpr std::uint64_t kForMemory = 256;
  constexpr std::uint64_t kMany = 10'000;
  if (machine_.standard.untaken().size() > kMostInOneInstant) throw NotVirtual("it writes without a pause");
  if (machine_.network != nullptr && machine_.network->is_flooded()) throw Floods();
  if (machine_.calls % kForMemory == 0) mind_memory();
  const std::uint64_t calls = machine_.calls - first_call_;
  if (calls % kSome == 0) mind_caller();
  if (calls % kMany != 0) return;
  if (calls >= kMostCalls) throw NeverPauses();
  if (calls == kMany) computed_in_calls_ = computed();
  if (computed() - computed_in_calls_ > machine_.hangs_after) throw NeverPauses();
}

/// The thread that spins may wait for one that sleeps briefly, as when Erlang starts. A server cannot fall
/// back on real time. So its clock goes a little ahead, until the next thread wakes. Returns whether it did.
/// Go gives each goroutine that spins 10 ms, so it needs longer steps.
bool Supervisor::lets_time_pass() {
  constexpr Nanos kMostSteps = 100;
  if (machine_.network == nullptr) return false;
  const Nanos step = (wake_all_sysmons(machine_) ? 10 : 1) * kNanosInMillisecond;
  Nanos next = kForever;
  for (const auto& thread : machine_.threads)
    if (thread->state == Thread::State::waiting) next = std::min(next, thread->wait.until);
  if (next - machine_.began > kMostSteps * step) return false;
  machine_.now = std::max(machine_.now, next) + step;
  return true;
}

/// No trapped call came for a while. The running thread computes, or waits for room to write, or has ended.
/// Or it waits in a call that is not trapped.
void Supervisor::bear_silence() {
  mind_caller();
  mind_memory();
  const std::size_t written = machine_.standard.untaken().size();
  machine_.standard.drain();
  if (machine_.standard.untaken().size() > kMostInOneInstant) throw NotVirtual("it writes without a pause");
  if (machine_.standard.untaken().size() >= written + kFullPipe) return machine_.standard.widen();
  const auto is_traced = [](const auto& thread) { return status_of(thread->id).is_traced; };
  if (machine_.has_debugger && (serve_debugger(0) || std::ranges::any_of(machine_.threads, is_traced)))
    return;
  if (++silence_.in_a_row == 1) silence_.computed = computed();
  const Nanos computing = computed() - silence_.computed;
  const Thread* asleep = nullptr;
  const Thread* awake = nullptr;
  for (const auto& thread : machine_.threads) {
    if (thread->state != Thread::State::running) continue;
    const Status status = status_of(thread->id);
    if (status.has_ended()) note_crash(*thread->process);
    if (status.has_ended()) return forget(*thread);
    (status.state == 'S' ? asleep : awake) = thread.get();
  }
  if (poll(watched_.data(), 1, 0) > 0) return;  // it fell asleep in a call that has just been trapped
  const bool is_stuck = asleep != nullptr && awake == nullptr;
  if (is_stuck && ++silence_.asleep > kForUnknown) throw NotVirtual(where_asleep(*asleep));
  if (is_stuck ? silence_.in_a_row >= kForAnother
               : awake != nullptr && (computing > kSpins || awake == spinner_)) {
    spinner_ = is_stuck ? asleep : awake;
    ++happenings_;
    if (give_turn() || (!is_stuck && lets_time_pass() && give_turn())) {
      silence_.in_a_row = silence_.asleep = 0;
      return;
    }
  }
  if (asleep == nullptr && awake == nullptr && silence_.in_a_row > kForNobody) birth_.reset();
  if (computing > machine_.hangs_after) throw NeverPauses();
  if (awake == nullptr && silence_.in_a_row > kForNothing) throw NotVirtual("it neither waits nor computes");
}

}  // namespace hearsay::host
