#include "base/free_memory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>

namespace hearsay {
namespace {

constexpr double kNoLimit = std::numeric_limits<double>::infinity();

/// Returns the number that follows `label` in a file below /proc or /sys.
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

/// Returns the lowest memory limit among the cgroup of this process and its ancestors.
double cgroup_limit() {
  double lowest = kNoLimit;
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const bool is_v2 = line.starts_with("0::/");
    if (!is_v2 && !line.contains(":memory:/")) continue;
    std::filesystem::path directory = is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory";
    for (const auto& name : std::filesystem::path(line.substr(line.find('/')))) {
      directory /= name.relative_path();
      const auto file = directory / (is_v2 ? "memory.max" : "memory.limit_in_bytes");
      lowest = std::min(lowest, number_in(file.c_str()).value_or(kNoLimit));
    }
  }
  return lowest;
}

double of_process(pid_t process, const char* label) {
  std::array<char, 32> path = {};
  fmt::format_to_n(path.data(), path.size() - 1, "/proc/{}/status", process);
  return 1024 * number_in(path.data(), label).value_or(0);
}

}  // namespace

double memory_of_container() {
  static const double limit = cgroup_limit();
  return limit;
}

std::optional<double> memory_by_ulimit() {
  rlimit limit = {};
  const bool is_set = getrlimit(RLIMIT_RSS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  return is_set ? std::optional(static_cast<double>(limit.rlim_cur)) : std::nullopt;
}

double available_memory() { return 1024 * number_in("/proc/meminfo", "MemAvailable:").value_or(kNoLimit); }

double memory_in_use(pid_t process) { return of_process(process, "VmRSS:"); }
double anonymous_memory(pid_t process) { return of_process(process, "RssAnon:"); }

}  // namespace hearsay
