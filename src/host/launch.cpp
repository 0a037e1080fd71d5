#include "host/launch.hpp"

#include <errno.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/errors.hpp"

namespace hearsay::host {
namespace {

constexpr std::string_view kNodeDir = "NODE_DIR=";

/// The null-terminated array that `execve` takes.
std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

/// The limit on open files that new processes get. It is the first one of this process, which then raises its
/// own as far as the system allows, since it watches many programs at once.
const rlimit& file_limit() {
  static const rlimit first = [] {
    rlimit before = {};
    getrlimit(RLIMIT_NOFILE, &before);
    const rlimit raised = {before.rlim_max, before.rlim_max};
    setrlimit(RLIMIT_NOFILE, &raised);
    return before;
  }();
  return first;
}

/// Runs in the new process, where only async-signal-safe calls are allowed. Resets the signals that this
/// process ignores or blocks, and the limit on open files.
void begin_anew(const std::array<int, 3>& files, const rlimit& open_files) {
  setpgid(0, 0);
  setrlimit(RLIMIT_NOFILE, &open_files);
  for (int number = 1; number < NSIG; ++number) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  for (int file = 0; file < 3; ++file) dup2(files[static_cast<std::size_t>(file)], file);
}

/// Whether the process has other limits than this one gives to new processes.
bool has_own_limits(pid_t process) {
  for (int resource = 0; resource < static_cast<int>(RLIM_NLIMITS); ++resource) {
    rlimit own = {};
    rlimit ours = {};
    prlimit(process, static_cast<__rlimit_resource>(resource), nullptr, &own);
    getrlimit(static_cast<__rlimit_resource>(resource), &ours);
    if (resource == RLIMIT_NOFILE) ours = file_limit();
    if (own.rlim_cur == own.rlim_max) ours.rlim_cur = ours.rlim_max;  // some runtimes raise it at their start
    if (own.rlim_cur != ours.rlim_cur || own.rlim_max != ours.rlim_max) return true;
  }
  return false;
}

/// The strings of a file in /proc, which are separated by NUL.
std::vector<std::string> texts_in(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::vector<std::string> texts;
  for (std::string text; std::getline(file, text, '\0');) texts.push_back(text);
  return texts;
}

}  // namespace

Launch launch_of_script(const std::string& script) {
  Launch launch = {.path = "/bin/sh", .arguments = {"sh", "-c", script}, .environment = {}};
  for (char** variable = environ; *variable != nullptr; ++variable)
    launch.environment.emplace_back(*variable);
  return launch;
}

std::mutex& new_process() {
  static std::mutex mutex;
  return mutex;
}

pid_t start(const Launch& launch, const std::array<int, 3>& files, const TrappedStart* trapped) {
  const std::vector<char*> arguments = pointers_to(launch.arguments);
  const std::vector<char*> environment = pointers_to(launch.environment);
  const rlimit& open_files = file_limit();
  const pid_t process = fork();
  if (process == 0) {
    begin_anew(files, open_files);
    if (trapped != nullptr) trapped->trap_calls();
    if (launch.folder.empty() || chdir(launch.folder.c_str()) == 0)
      execve(launch.path.c_str(), arguments.data(), environment.data());
    _exit(127);
  }
  if (process < 0) throw CannotRun(fmt::format("cannot start another process: {}", std::strerror(errno)));
  setpgid(process, process);  // parent and child both do this, as either may run first
  return process;
}

std::optional<Launch> launch_of(pid_t process, const std::string& folder) {
  const std::string self = fmt::format("/proc/{}/", process);
  std::error_code error;
  Launch launch = {.path = std::filesystem::read_symlink(self + "exe", error),
                   .arguments = texts_in(self + "cmdline"),
                   .environment = texts_in(self + "environ"),
                   .folder = std::filesystem::read_symlink(self + "cwd", error)};
  const auto names_folder = [&](const std::string& text) {
    return text.find(folder) != std::string::npos && !text.starts_with(kNodeDir);
  };
  const bool is_told = std::ranges::any_of(launch.arguments, names_folder) ||
                       std::ranges::any_of(launch.environment, names_folder) || names_folder(launch.folder);
  const bool is_changed = is_told || has_own_limits(process) || !std::filesystem::is_empty(folder, error);
  if (launch.arguments.empty() || is_changed) return {};
  return launch;
}

Launch with_folder(Launch launch, const std::string& folder) {
  for (std::string& variable : launch.environment)
    if (variable.starts_with(kNodeDir)) variable = std::string(kNodeDir) + folder;
  return launch;
}

}  // namespace hearsay::host
