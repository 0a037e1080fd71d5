#include "runner/interrupt.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <ctime>

namespace hearsay::runner {
namespace {

std::atomic<bool> was_interrupted = false;
/// The number of `InterruptShield` objects that exist.
std::atomic<int> undisturbed = 0;
std::atomic<Duration> time_limit = kNever;
const auto launch = std::chrono::steady_clock::now();

Duration since_launch() { return (std::chrono::steady_clock::now() - launch) / std::chrono::microseconds(1); }

/// The time of the first signal, in milliseconds, or 0 if there was none. A signal to the process group
/// arrives twice: directly (index 0), and forwarded with `sigqueue` by the guard process of host/guard.hpp
/// (index 1). Each path has its own time, so that the copy does not count as a second signal.
std::array<std::atomic<std::int64_t>, 2> first_signals = {};
static_assert(std::atomic<std::int64_t>::is_always_lock_free, "else a signal handler must not touch it");

void on_interrupt(int signal, siginfo_t* info, void*) {
  constexpr std::int64_t kSameSignalMilliseconds = 250;
  timespec time = {};
  clock_gettime(CLOCK_MONOTONIC, &time);
  const std::int64_t now = time.tv_sec * 1'000 + time.tv_nsec / 1'000'000 + 1;
  const bool is_typed = signal == SIGINT && info->si_code == SI_KERNEL;
  std::int64_t first = 0;
  const bool is_first = first_signals[info->si_code == SI_QUEUE ? 1 : 0].compare_exchange_strong(first, now);
  if (was_interrupted.exchange(true) && (is_typed || (!is_first && now - first > kSameSignalMilliseconds)))
    _exit(128 + SIGINT);
}

}  // namespace

void catch_interrupts() {
  struct sigaction action = {};
  action.sa_sigaction = on_interrupt;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction before = {};
    sigaction(number, nullptr, &before);
    // Under `nohup`, SIGHUP stays ignored.
    if (number != SIGHUP || before.sa_handler != SIG_IGN) sigaction(number, &action, nullptr);
  }
}

void limit_time(std::optional<Duration> limit) { time_limit = limit.value_or(kNever); }

double share_of_time() {
  const Duration limit = time_limit;
  return limit == kNever
             ? 0
             : static_cast<double>(since_launch()) / static_cast<double>(std::max<Duration>(limit, 1));
}

bool was_signalled() { return was_interrupted; }

bool interrupted() {
  const bool is_shielded = undisturbed > 0;
  if (was_interrupted && !is_shielded) return true;
  const Duration limit = time_limit;
  if (limit == kNever) return false;
  const Duration grace = std::max(limit / 10, 5 * kSecond);
  return since_launch() - limit >= grace / 10 * (is_shielded ? 9 : 6);
}

InterruptShield::InterruptShield() { ++undisturbed; }
InterruptShield::~InterruptShield() { --undisturbed; }

}  // namespace hearsay::runner
