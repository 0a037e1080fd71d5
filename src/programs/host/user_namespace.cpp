#include "programs/host/user_namespace.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <fstream>
#include <string>
#include <vector>

namespace hearsay::host {
namespace {

bool write_at_once(const std::string& path, const std::string& text) {
  const Descriptor file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && write(file.number(), text.data(), text.size()) > 0;
}

/// Maps each id that exists here to itself. That needs CAP_SETUID or CAP_SETGID.
bool map_all(const std::string& process, const std::string& map) {
  std::ifstream ours("/proc/self/" + map);
  std::string text;
  for (std::uint64_t first = 0, outer = 0, count = 0; ours >> first >> outer >> count;)
    text += fmt::format("{0} {0} {1}\n", first, count);
  return write_at_once(process + map, text);
}

bool map_ids(const std::string& process) {
  const auto map_one = [&](const char* map, unsigned id) {
    return write_at_once(process + map, fmt::format("{0} {0} 1", id));
  };
  return (map_all(process, "uid_map") || map_one("uid_map", geteuid())) &&
         (map_all(process, "gid_map") ||
          (write_at_once(process + "setgroups", "deny") && map_one("gid_map", getegid())));
}

}  // namespace

/// Only a new process can get one, and only a process outside can map other users. So the new process sleeps
/// while we do that. It shares our memory and our files.
Descriptor make_user_namespace() {
  constexpr std::size_t kStack = 64 << 10;
  std::vector<char> stack(kStack);
  const auto sleep = [](void*) {
    return static_cast<int>(syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0));
  };
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);  // our handlers must not run in the new process
  const pid_t sleeper = clone(sleep, stack.data() + kStack, CLONE_NEWUSER | CLONE_VM | CLONE_FILES, nullptr);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (sleeper < 0) return {};
  const std::string process = fmt::format("/proc/{}/", sleeper);
  Descriptor users(map_ids(process) ? open((process + "ns/user").c_str(), O_RDONLY | O_CLOEXEC) : -1);
  const int error = errno;
  kill(sleeper, SIGKILL);
  while (waitpid(sleeper, nullptr, __WALL) < 0 && errno == EINTR) continue;
  errno = error;
  return users;
}

}  // namespace hearsay::host
