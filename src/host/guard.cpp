#include "host/guard.hpp"

#include <errno.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/units.hpp"
#include "host/descriptor.hpp"
#include "host/file_limit.hpp"
#include "host/own_files.hpp"
#include "host/proc.hpp"

namespace hearsay::host {
namespace {

// In a guard, a process that waits for its child and then cleans up after it: the id of that child.
volatile sig_atomic_t guarded = 0;

/// The temporary directory that the guard removes. It is empty if there is no guard.
std::string& guard_directory() {
  static std::string path;
  return path;
}

/// Removes the guard's temporary directory, and each unlocked directory that is registered in it by a link.
void remove_guard_directory() {
  std::error_code error;
  if (guard_directory().empty()) return;
  for (const auto& link : std::filesystem::directory_iterator(guard_directory(), error)) {
    const std::filesystem::path directory = std::filesystem::read_symlink(link, error);
    const Descriptor lock(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (link.path().filename() == hash_of_text(directory.native()) &&
        flock(lock.number(), LOCK_EX | LOCK_NB) == 0)
      remove_tree(directory);
  }
  remove_tree(guard_directory());
}

/// Forwards a signal to the guarded process. Signals from the terminal, such as ^C, are not forwarded, since
/// they reach both processes anyway.
void pass_on(int signal, siginfo_t* info, void*) {
  if (info->si_code != SI_KERNEL || signal == SIGHUP) sigqueue(guarded, signal, {});
}

/// Returns the parent of `process`, or 0 if the process is gone.
pid_t parent_of(pid_t process) {
  const std::string text = read_small_file(fmt::format("/proc/{}/stat", process));
  const std::size_t name_end = text.rfind(')');  // The program's name may contain ')'.
  pid_t parent = 0;
  if (name_end != std::string::npos && text.size() > name_end + 4)
    std::from_chars(text.data() + name_end + 4, text.data() + text.size(), parent);
  return parent;
}

std::vector<pid_t> descendants() {
  std::unordered_map<pid_t, pid_t> parents;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    const pid_t process = parse_number<pid_t>(entry.path().filename().native()).value_or(0);
    if (process > 0) parents[process] = parent_of(process);
  }
  std::unordered_set<pid_t> ours = {getpid()};
  std::vector<pid_t> all;
  for (bool found = true; found;) {
    found = false;
    for (const auto& [process, parent] : parents)
      if (ours.contains(parent) && ours.insert(process).second) {
        all.push_back(process);
        found = true;
      }
  }
  return all;
}

[[noreturn]] void end_as(int status) {
  if (WIFSIGNALED(status)) {
    prctl(PR_SET_DUMPABLE, 0);  // Otherwise the guard's core file would overwrite the child's.
    signal(WTERMSIG(status), SIG_DFL);
    raise(WTERMSIG(status));
  }
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 1);
}

constexpr std::array kPassedOn = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};

bool has_children() {
  siginfo_t any = {};
  return waitid(P_ALL, 0, &any, WEXITED | WNOHANG | WNOWAIT | __WALL) == 0;
}

/// Forwards signals to `child` until it ends, and returns its wait status.
int follow_child(pid_t child, const sigset_t& blocked) {
  guarded = child;
  struct sigaction action = {};
  action.sa_sigaction = pass_on;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  for (const int number : kPassedOn) sigaction(number, &action, nullptr);
  sigprocmask(SIG_SETMASK, &blocked, nullptr);
  int status = 0;
  while (waitpid(child, &status, 0) < 0)
    if (errno != EINTR) return W_EXITCODE(0, SIGKILL);
  return status;
}

[[noreturn]] void guard(pid_t child, const sigset_t& blocked) {
  const int status = follow_child(child, blocked);
  end_descendants();
  remove_guard_directory();
  end_as(status);
}

/// Forks, and returns 0 in the child. The child gets SIGTERM if its parent dies, and adopts its orphaned
/// descendants.
pid_t fork_child() {
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) throw CannotRun("cannot start another process");
  if (child > 0) return child;
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != parent) raise(SIGTERM);
  return 0;
}

/// Forks, and turns the parent into a guard with its own name and process group. Returns only in the child,
/// which keeps the original ones.
void fork_detached_guard(const sigset_t& blocked) {
  const pid_t child = fork_child();
  if (child == 0) return;
  setpgid(0, 0);
  prctl(PR_SET_NAME, "guard");
  guard(child, blocked);
}

}  // namespace

void be_guarded() {
  if (guarded != 0) return;
  file_limit();
  std::fflush(nullptr);
  sigset_t passed;
  sigset_t before;
  sigemptyset(&passed);
  for (const int number : kPassedOn) sigaddset(&passed, number);
  sigprocmask(SIG_BLOCK, &passed, &before);
  guard_directory() = make_directory();
  if (has_children()) {
    // A guard kills all orphans that it adopts, and could not tell those of this process's earlier children
    // from those of nodes. So this process only waits, and its new child becomes the first guard.
    if (const pid_t child = fork_child()) end_as(follow_child(child, before));
    fork_detached_guard(before);
  } else {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    if (const pid_t child = fork_child()) guard(child, before);
  }
  fork_detached_guard(before);
  guarded = getpid();
  std::atexit(remove_guard_directory);  // Cleans up even if the guards are killed.
  sigprocmask(SIG_SETMASK, &before, nullptr);
}

/// Falls back on other directories, since Hearsay may run in an image without /tmp. An empty TMPDIR counts as
/// unset.
std::filesystem::path temporary_directory() {
  std::error_code error;
  if (const std::filesystem::path usual = std::filesystem::temp_directory_path(error); !error)
    return canonical(usual);
  const char* const named = std::getenv("TMPDIR");
  const bool is_named = named != nullptr && *named != 0;
  for (const char* const other : {"/tmp", "/var/tmp", "/dev/shm", "."})
    if (!is_named && access(other, W_OK) == 0) return std::filesystem::canonical(other);
  throw CannotRun(fmt::format("there is no temporary folder {}; let TMPDIR name one that exists",
                              is_named ? named : "/tmp"));
}

/// Creates the new directory inside the one that the guard removes at exit. That one is recreated first,
/// since a node may have removed it.
std::string make_directory() {
  if (!guard_directory().empty()) make_directories(guard_directory(), guard_directory());
  const std::string location = guard_directory().empty() ? temporary_directory().string() : guard_directory();
  return make_directory(location + "/hearsay-");
}

std::string make_directory(const std::string& prefix) {
  std::string path = prefix + "XXXXXX";
  if (mkdtemp(path.data()) == nullptr) throw CannotRun(path + ": cannot make a folder there");
  return path;
}

std::string register_directory_for_cleanup(const std::string& path) {
  if (guard_directory().empty() || !open_directory(guard_directory())) return "";
  std::error_code error;
  const std::string directory =
      std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
  // The hash in the name distinguishes this link from any that a node has made.
  const std::string link = guard_directory() + '/' + hash_of_text(directory);
  return symlink(directory.c_str(), link.c_str()) == 0 ? link : "";
}

/// The descendants are stopped before they are killed, so that none of them forks in between. Processes of
/// other users cannot be signalled, and are left behind.
void end_descendants() {
  for (int rounds_without = 0; rounds_without < 2;) {
    std::vector<pid_t> found = descendants();
    std::erase_if(found, [](pid_t process) { return kill(process, SIGSTOP) != 0 && errno == EPERM; });
    for (const pid_t process : found) kill(process, SIGKILL);
    while (waitpid(-1, nullptr, WNOHANG) > 0) continue;
    rounds_without = found.empty() ? rounds_without + 1 : 0;
    if (!found.empty()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

}  // namespace hearsay::host
