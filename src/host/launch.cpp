#include "host/launch.hpp"

#include <errno.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <ranges>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "host/command.hpp"
#include "host/file_limit.hpp"

namespace hearsay::host {
namespace {

constexpr std::string_view kNodeDir = "NODE_DIR=";

/// Returns the environment entries whose values depend on a node's `directory`.
std::array<std::string, 3> variables_of(const std::string& directory) {
  return {std::string(kNodeDir) + directory, std::string(kAssertionsVariable) + assertions_of(directory),
          "TMPDIR=" + temporary_directory_of(directory)};
}

/// Returns `texts` as the null-terminated array that `execve` takes.
std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

/// Everything that the new process needs, prepared in advance because that process must not allocate.
struct Plan {
  struct Program {
    const char* path;
    std::vector<char*> arguments;
    std::vector<char*> environment;
  };
  std::vector<Program> programs;
  const char* directory;
  std::array<int, 3> files;
  rlimit open_files;
  SeccompFilter* filter;
  const Isolation* isolation;
  std::uint64_t capabilities;
  // The stack of the second process that `isolate_and_exec` clones to get into the node's PID namespace.
  // Empty if there is no such namespace.
  std::vector<char> stack = {};

  // The new process sets the remaining fields.
  bool is_isolated = true;
  pid_t sibling = 0;  // The result of `clone`.
  int error = 0;
};

/// Returns the mask of the capabilities that a node keeps: those for files, users and its own processes. So
/// even root cannot change the real network, clock, host name or kernel by accident. Capabilities that
/// Hearsay does not have are left out, too, although a user namespace would grant them.
std::uint64_t kept_capabilities() {
  static const std::uint64_t all = [] {
    std::uint64_t kept = 0;
    for (const int capability :
         {CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH, CAP_FOWNER, CAP_FSETID, CAP_KILL, CAP_SETGID,
          CAP_SETUID, CAP_SETPCAP, CAP_NET_BIND_SERVICE, CAP_IPC_LOCK, CAP_SYS_CHROOT, CAP_SYS_PTRACE,
          CAP_SYS_NICE, CAP_SYS_RESOURCE, CAP_AUDIT_WRITE, CAP_SETFCAP})
      if (prctl(PR_CAPBSET_READ, capability) == 1) kept |= std::uint64_t{1} << capability;
    return kept;
  }();
  return all;
}

/// Drops all capabilities except `kept`. Errors are ignored, since the calls may fail in a process that has
/// none.
void drop_capabilities(std::uint64_t kept) {
  for (unsigned capability = 0; capability < 64; ++capability)
    if ((kept >> capability & 1) == 0 && syscall(SYS_prctl, PR_CAPBSET_DROP, capability, 0, 0, 0) != 0) break;
  __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, 2> sets = {};
  syscall(SYS_capget, &header, sets.data());
  for (std::size_t half = 0; half < 2; ++half)
    for (std::uint32_t* set : {&sets[half].effective, &sets[half].permitted, &sets[half].inheritable})
      *set &= static_cast<std::uint32_t>(kept >> 32 * half);
  syscall(SYS_capset, &header, sets.data());
}

/// Sets up the new process and executes the program. The process shares Hearsay's memory until `execve`.
/// Signal handlers, ignored and blocked signals, and the limit on open files are reset, so that the program
/// does not inherit Hearsay's.
[[gnu::noinline]] void exec_program(const Plan& plan) {
  constexpr std::string_view kNoDirectory = "cannot enter the folder that \"dir\" names\n";
  setpgid(0, 0);
  drop_capabilities(plan.capabilities);
  syscall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  setrlimit(RLIMIT_NOFILE, &plan.open_files);
  // A raw kernel `sigaction`, used to bypass the interceptors of sanitizers.
  const std::array<std::uint64_t, 4> by_default = {};
  const std::array<std::uint64_t, 4> to_ignore = {1};
  // Ignoring these signals discards any pending ones that were meant for Hearsay's process group.
  for (const int number : {SIGINT, SIGTERM, SIGHUP})
    syscall(SYS_rt_sigaction, number, &to_ignore, nullptr, 8);
  for (int number = 1; number < NSIG; ++number) syscall(SYS_rt_sigaction, number, &by_default, nullptr, 8);
  syscall(SYS_rt_sigprocmask, SIG_SETMASK, &by_default, nullptr, 8);
  for (int file = 0; file < 3; ++file) dup2(plan.files[static_cast<std::size_t>(file)], file);
  const bool is_there = plan.is_isolated && (*plan.directory == 0 || chdir(plan.directory) == 0);
  if (!is_there) syscall(SYS_write, STDERR_FILENO, kNoDirectory.data(), kNoDirectory.size());
  if ((plan.filter == nullptr || plan.filter->install()) && is_there)
    for (const Plan::Program& program : plan.programs)
      syscall(SYS_execve, program.path, program.arguments.data(), program.environment.data(), 0, 0,
              kLaunchMark);
  syscall(SYS_exit_group, 127, 0, 0, 0, 0, kLaunchMark);
}

/// Enters the node's namespaces, and executes the program. A process cannot move into a PID namespace; only
/// its new children start there. So with such a namespace, the program runs in a sibling of the calling
/// process, which CLONE_PARENT makes a child of Hearsay.
[[gnu::noinline]] void isolate_and_exec(Plan& plan) {
  plan.is_isolated = plan.isolation == nullptr || plan.isolation->enter();
  if (!plan.is_isolated || plan.stack.empty()) return exec_program(plan);
  const auto in_sibling = [](void* own) {
    exec_program(*static_cast<const Plan*>(own));
    return 0;
  };
  plan.sibling =
      clone(in_sibling, plan.stack.data() + plan.stack.size(), CLONE_VM | CLONE_VFORK | CLONE_PARENT, &plan);
  plan.error = errno;
  syscall(SYS_exit, 0);
}

/// Uses `vfork`, since `fork` would copy Hearsay's page tables, which takes longer than a small node needs to
/// start.
[[gnu::noinline]] pid_t spawn(Plan& plan) {
  const pid_t process =
      vfork();  // NOLINT(clang-analyzer-security.insecureAPI.vfork,bugprone-unsafe-functions)
  if (process == 0) isolate_and_exec(plan);  // NOLINT(clang-analyzer-unix.Vfork)
  return process;                            // NOLINT(clang-analyzer-unix.Vfork)
}

/// Whether the resource limits of `process` differ from those that Hearsay gives to new processes.
bool has_own_limits(pid_t process) {
  for (int resource = 0; resource < static_cast<int>(RLIM_NLIMITS); ++resource) {
    rlimit own = {};
    rlimit ours = {};
    prlimit(process, static_cast<__rlimit_resource>(resource), nullptr, &own);
    getrlimit(static_cast<__rlimit_resource>(resource), &ours);
    if (resource == RLIMIT_NOFILE) ours = file_limit();
    // Some runtimes raise a soft limit to the hard one at startup, which does not count.
    if (own.rlim_cur == own.rlim_max) ours.rlim_cur = ours.rlim_max;
    if (own.rlim_cur != ours.rlim_cur || own.rlim_max != ours.rlim_max) return true;
  }
  return false;
}

/// Returns the NUL-separated strings of a file in /proc.
std::vector<std::string> texts_in(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::vector<std::string> texts;
  for (std::string text; std::getline(file, text, '\0');) texts.push_back(text);
  return texts;
}

}  // namespace

pid_t start(const std::vector<Launch>& launches, const std::array<int, 3>& files, SeccompFilter* filter,
            const Isolation* isolation) {
  Plan plan = {
      {}, launches.front().directory.c_str(), files, file_limit(), filter, isolation, kept_capabilities()};
  for (const Launch& launch : launches)
    plan.programs.push_back(
        {launch.path.c_str(), pointers_to(launch.arguments), pointers_to(launch.environment)});
  constexpr std::size_t kStackOfSibling = 64 << 10;
  if (isolation != nullptr && isolation->process_table()) plan.stack.resize(kStackOfSibling);
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  const std::scoped_lock lock(new_process_mutex());
  pthread_sigmask(SIG_SETMASK, &all, &before);  // Hearsay's handlers must not run in the child.
  pid_t process = spawn(plan);
  const int error = plan.sibling != 0 ? plan.error : errno;
  if (plan.sibling != 0) waitpid(std::exchange(process, plan.sibling), nullptr, 0);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (process < 0) throw CannotRun(fmt::format("cannot start another process: {}", std::strerror(error)));
  return process;
}

pid_t start_helper_process(int (*work)(void*), void* argument, std::vector<char>& stack, int flags) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);  // Hearsay's handlers must not run in the child.
  const pid_t process = clone(work, stack.data() + stack.size(), flags | CLONE_VM | CLONE_FILES, argument);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return process;
}

ToolOutput::ToolOutput() : file_(memfd_create("output", MFD_CLOEXEC)) {
  if (!file_) throw std::system_error(errno, std::generic_category(), "cannot make a temporary file");
}

pid_t start_tool(const std::vector<std::string>& words, const ToolSetup& setup, std::error_code& error) {
  const std::vector<char*> arguments = pointers_to(words);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, setup.output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, setup.errors, STDERR_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawnattr_t how;
  posix_spawnattr_init(&how);
  if (setup.has_own_group) posix_spawnattr_setflags(&how, POSIX_SPAWN_SETPGROUP);
  const auto start_process = setup.searches_path ? posix_spawnp : posix_spawn;
  char** const environment = setup.environment != nullptr ? setup.environment : environ;
  const std::scoped_lock lock(new_process_mutex());
  pid_t process = 0;
  error.assign(start_process(&process, arguments[0], &files, &how, arguments.data(), environment),
               std::generic_category());
  posix_spawnattr_destroy(&how);
  posix_spawn_file_actions_destroy(&files);
  return process;
}

std::optional<Launch> launch_of(pid_t process, const std::string& directory) {
  const std::string self = fmt::format("/proc/{}/", process);
  std::error_code error;
  Launch launch = {.path = std::filesystem::read_symlink(self + "exe", error),
                   .arguments = texts_in(self + "cmdline"),
                   .environment = texts_in(self + "environ"),
                   .directory = std::filesystem::read_symlink(self + "cwd", error)};
  const auto names_directory = [&](const std::string& text) {
    return text.contains(directory) && !std::ranges::contains(variables_of(directory), text);
  };
  const bool mentions_directory = std::ranges::any_of(launch.arguments, names_directory) ||
                                  std::ranges::any_of(launch.environment, names_directory) ||
                                  names_directory(launch.directory);
  const bool is_changed =
      mentions_directory || has_own_limits(process) || !std::filesystem::is_empty(directory, error);
  if (launch.arguments.empty() || is_changed) return {};
  return launch;
}

Launch with_directory(Launch launch, const std::string& directory) {
  const auto old = std::ranges::find_if(launch.environment,
                                        [](const std::string& each) { return each.starts_with(kNodeDir); });
  if (old == launch.environment.end()) return launch;
  for (const auto& [before, after] :
       std::views::zip(variables_of(old->substr(kNodeDir.size())), variables_of(directory)))
    std::ranges::replace(launch.environment, before, after);
  return launch;
}

}  // namespace hearsay::host
