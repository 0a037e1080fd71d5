#include "runner/memory.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <latch>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>

#include "base/free_memory.hpp"

namespace hearsay::runner {
namespace {

/// Nearly all memory that other programs leave to this one, on the machine and in the container.
double free_for_us() {
  return 0.95 * std::min(memory_of_container(), memory_in_use(getpid()) + memory_unused());
}

std::optional<MemoryAlarm> memory_alarm;

void watch_memory() {
  while (memory_in_use(getpid()) < memory_available())
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  memory_alarm->end(
      fmt::format("the runs need more than the {} of memory that Hearsay may use; lower cluster.nodes, "
                  "publish.versions or --jobs",
                  format_bytes(memory_available())));
}

}  // namespace

double memory_limit() { return memory_by_ulimit().value_or(free_for_us()); }

double memory_available() { return std::min(memory_limit(), free_for_us()); }

std::string format_bytes(double bytes) {
  const double gibibytes = bytes / kMebibyte / 1024;
  if (gibibytes < 1) return fmt::format("{:.0f} MiB", bytes / kMebibyte);
  return fmt::format("{:.{}f} GiB", gibibytes, gibibytes < 100 ? 1 : 0);
}

void set_memory_alarm(MemoryAlarm alarm) { memory_alarm = alarm; }

void end_when_memory_runs_out() {
  if (!memory_alarm) return;
  static std::once_flag started;
  std::call_once(started, [] {
    free_for_us();  // the first call allocates, which the thread must not do
    try {
      // A thread that starts may hold locks of the allocator. A child that is forked then would wait for
      // ever.
      static std::latch runs(1);
      std::thread([] {
        runs.count_down();
        watch_memory();
      }).detach();
      runs.wait();
    } catch (const std::system_error&) {
      memory_alarm->warn("the system allows no more threads, so Hearsay cannot watch its memory");
    }
  });
}

}  // namespace hearsay::runner
