#include "runner/memory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <limits>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>

namespace hearsay::runner {
namespace {

constexpr double kNoLimit = std::numeric_limits<double>::infinity();

/// The number after `label` in a file of the kernel. Does not allocate, so another thread may fork meanwhile.
std::optional<double> number_in(const char* path, const char* label = "") {
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return {};
  std::array<char, 4096> text = {};
  const bool has_text = read(file, text.data(), text.size() - 1) > 0;
  close(file);
  const char* const found = std::strstr(text.data(), label);
  if (!has_text || found == nullptr) return {};
  const char* const begin = found + std::strlen(label);
  char* end = nullptr;
  const double number = std::strtod(begin, &end);
  return end == begin ? std::nullopt : std::optional(number);
}

/// The lowest limit of this process's control group, and of the groups above it.
double cgroup_limit() {
  double lowest = kNoLimit;
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const bool is_v2 = line.starts_with("0::/");
    if (!is_v2 && line.find(":memory:/") == std::string::npos) continue;
    std::filesystem::path folder = is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory";
    for (const auto& name : std::filesystem::path(line.substr(line.find('/')))) {
      folder /= name.relative_path();
      const auto file = folder / (is_v2 ? "memory.max" : "memory.limit_in_bytes");
      lowest = std::min(lowest, number_in(file.c_str()).value_or(kNoLimit));
    }
  }
  return lowest;
}

/// Nearly all memory that other programs leave to this one, on the machine and in the container.
double free_for_us() {
  static const double container = cgroup_limit();
  const double machine = 1024 * number_in("/proc/meminfo", "MemAvailable:").value_or(kNoLimit);
  return 0.95 * std::min(container, memory_in_use(getpid()) + machine);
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

double memory_limit() {
  rlimit limit = {};
  const bool is_set = getrlimit(RLIMIT_RSS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  return is_set ? static_cast<double>(limit.rlim_cur) : free_for_us();
}

double memory_available() { return std::min(memory_limit(), free_for_us()); }

double memory_in_use(pid_t process) {
  std::array<char, 32> path = {};
  fmt::format_to_n(path.data(), path.size() - 1, "/proc/{}/status", process);
  return 1024 * number_in(path.data(), "VmRSS:").value_or(0);
}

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
      std::thread(watch_memory).detach();
    } catch (const std::system_error&) {
      memory_alarm->warn("the system allows no more threads, so Hearsay cannot watch its memory");
    }
  });
}

}  // namespace hearsay::runner
