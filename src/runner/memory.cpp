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

/// Returns 95% of the memory that other processes leave to this one, within the container's limit if there is
/// one.
double usable_memory() {
  return 0.95 * std::min(memory_of_container(), memory_in_use(getpid()) + available_memory());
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

double memory_limit() { return memory_by_ulimit().value_or(usable_memory()); }

double memory_available() { return std::min(memory_limit(), usable_memory()); }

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
    usable_memory();  // The first call allocates, and the watcher thread must not allocate.
    try {
      // Wait until the thread is running. While it starts, it may hold a lock of the allocator, and a child
      // forked at that moment would deadlock.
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
