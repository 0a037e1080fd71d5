#include "runner/interrupt.hpp"

#include <unistd.h>

#include <atomic>
#include <csignal>

namespace hearsay::runner {
namespace {

std::atomic<bool> was_interrupted = false;
std::atomic<bool> goes_on = false;
static_assert(std::atomic<bool>::is_always_lock_free, "else a signal handler must not touch it");

void on_interrupt(int) {
  if (was_interrupted.exchange(true)) _exit(128 + SIGINT);
}

}  // namespace

void catch_interrupts() {
  std::signal(SIGINT, on_interrupt);
  std::signal(SIGTERM, on_interrupt);
  if (std::signal(SIGHUP, on_interrupt) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);  // for nohup
}

bool interrupted() { return was_interrupted && !goes_on; }

void go_on_after_interrupt() { goes_on = was_interrupted.load(); }

}  // namespace hearsay::runner
