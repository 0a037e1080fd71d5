#include "host/proc.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <system_error>

#include "base/read_file.hpp"

namespace hearsay::host {
namespace {

/// Returns the sum of the fields `first` to `last` of /proc/PROCESS/stat, numbered as in proc(5), or 0 if the
/// process is gone. Parsing starts after the last ')', since the program's name in field 2 may contain
/// spaces, brackets and newlines.
std::uint64_t sum_in_stat(pid_t process, int first, int last) {
  const std::string text = read_small_file(fmt::format("/proc/{}/stat", process));
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  std::uint64_t sum = 0;
  std::string field;
  for (int number = 3; number <= last && fields >> field; ++number)
    if (number >= first) sum += std::strtoull(field.c_str(), nullptr, 10);
  return sum;
}

}  // namespace

std::string read_small_file(const std::string& path) {
  std::error_code gone;
  return read_file(path, gone, 8192);
}

std::string value_in(std::string_view text, std::string_view key) {
  const std::size_t line = text.starts_with(key) ? 0 : text.find("\n" + std::string(key));
  if (line == std::string_view::npos) return "";
  text.remove_prefix(text.find(key, line) + key.size());
  text = text.substr(0, text.find('\n'));
  return std::string(text.substr(std::min(text.find_first_not_of(" \t"), text.size())));
}

ProcessStatus status_of(pid_t thread) {
  const std::string text = read_small_file(fmt::format("/proc/{}/status", thread));
  if (text.empty()) return {};
  const auto number = [&](std::string_view key, int base) {
    return std::strtoull(value_in(text, key).c_str(), nullptr, base);
  };
  const auto innermost = [&](std::string_view key) {
    const std::string ids = value_in(text, key);
    return static_cast<pid_t>(std::strtol(ids.c_str() + (ids.rfind('\t') + 1), nullptr, 10));
  };
  const auto tracer = static_cast<pid_t>(number("TracerPid:", 10));
  // A kernel without PID namespaces has no "NSpid:" line, so `local_id` is 0 there.
  const pid_t local_id = innermost("NSpid:");
  return {.state = value_in(text, "State:")[0],
          .name = value_in(text, "Name:"),
          .pending = number("SigPnd:", 16) | number("ShdPnd:", 16),
          .blocked = number("SigBlk:", 16),
          .handled = number("SigCgt:", 16) | number("SigIgn:", 16),
          .process = static_cast<pid_t>(number("Tgid:", 10)),
          .parent = static_cast<pid_t>(number("PPid:", 10)),
          .local_id = local_id != 0 ? local_id : thread,
          .local_group = innermost("NSpgid:"),
          .is_traced = tracer != 0 && tgkill(getpid(), tracer, 0) != 0};
}

int wait_status_of(pid_t process) { return static_cast<int>(sum_in_stat(process, 52, 52)); }

std::uint64_t start_of_stack(pid_t process) { return sum_in_stat(process, 28, 28); }

/// /proc/ID/syscall ends with the stack pointer and the program counter.
std::uint64_t stack_pointer_of(pid_t thread) {
  std::ifstream file(fmt::format("/proc/{}/syscall", thread));
  const std::vector<std::string> words(std::istream_iterator<std::string>(file), {});
  return words.size() < 3 ? 0 : std::strtoull(words[words.size() - 2].c_str(), nullptr, 16);
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> all;
  std::error_code error;
  for (const auto& thread :
       std::filesystem::directory_iterator(fmt::format("/proc/{}/task", process), error)) {
    std::ifstream children(thread.path() / "children");
    for (pid_t child = 0; children >> child;) all.push_back(child);
  }
  return all;
}

/// Fields 14 to 17 are utime, stime, cutime and cstime.
Duration processor_time_of(pid_t process) {
  return static_cast<Duration>(sum_in_stat(process, 14, 17)) * kSecond / sysconf(_SC_CLK_TCK);
}

std::size_t descriptors_of(pid_t process) {
  std::error_code error;
  return static_cast<std::size_t>(
      std::distance(std::filesystem::directory_iterator(fmt::format("/proc/{}/fd", process), error), {}));
}

int port_of(pid_t process) {
  const std::string directory = fmt::format("/proc/{}/", process);
  std::set<std::string> sockets;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory + "fd", error)) {
    const std::string target = std::filesystem::read_symlink(file, error);
    if (target.starts_with("socket:[")) sockets.insert(target.substr(8, target.size() - 9));
  }
  for (const char* table : {"net/tcp", "net/tcp6"}) {
    std::ifstream lines(directory + table);
    for (std::string line; std::getline(lines, line);) {
      std::istringstream words(line);
      std::string word[10];
      for (std::string& each : word) words >> each;
      const bool listens = word[3] == "0A";
      if (listens && sockets.contains(word[9]))
        return std::stoi(word[1].substr(word[1].find(':') + 1), nullptr, 16);
    }
  }
  return 0;
}

}  // namespace hearsay::host
