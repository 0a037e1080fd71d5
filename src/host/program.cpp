#include "host/program.hpp"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "base/errors.hpp"
#include "host/clock_code.hpp"

namespace hearsay::host {
namespace {

/// A value from the auxiliary vector, which the kernel gives to each new program.
std::uint64_t told_at_start(pid_t process, std::uint64_t what) {
  std::ifstream file(fmt::format("/proc/{}/auxv", process), std::ios::binary);
  std::uint64_t pair[2];
  while (file.read(reinterpret_cast<char*>(pair), sizeof pair))
    if (pair[0] == what) return pair[1];
  return 0;
}

}  // namespace

Program::Program(pid_t id, const Key& chance)
    : id_(id), handle_(static_cast<int>(syscall(SYS_pidfd_open, id, 0))), chance_(chance) {
  const bool are_too_many = handle_ < 0 && (errno == EMFILE || errno == ENFILE);
  if (are_too_many)
    throw CannotRun("cannot watch all nodes: too many open files; `ulimit -n` shows the limit");
  open_memory();
}

Program::~Program() {
  close(memory_);
  close(handle_);
}

void Program::open_memory() {
  if (memory_ >= 0) close(memory_);
  memory_ = open(fmt::format("/proc/{}/mem", id_).c_str(), O_RDWR | O_CLOEXEC);
}

bool Program::read(std::uint64_t address, void* to, std::size_t size) const {
  return pread(memory_, to, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size);
}

bool Program::write(std::uint64_t address, const void* from, std::size_t size) const {
  return pwrite(memory_, from, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size);
}

int Program::borrow(int file) const { return static_cast<int>(syscall(SYS_pidfd_getfd, handle_, file, 0)); }

bool Program::begin() {
  may_be_new_ = false;
  open_memory();
  const std::uint64_t start = told_at_start(id_, AT_SYSINFO_EHDR);
  clock_ =
      told_at_start(id_, AT_EXECFN);  // after that text come the last bytes of the stack, which are unused
  while (at<char>(clock_++) != 0) continue;
  clock_shows_ = 0;
  bool is_new = false;
  for (const auto& [offset, code] : clock_code(clock_)) {
    std::string old(code.size(), ' ');
    if (start == 0 || (read(start + offset, old.data(), old.size()) && old == code)) continue;
    is_new = true;
    if (!write(start + offset, code.data(), code.size()))
      throw NotVirtual("this machine does not allow changing the clock of a program");
  }
  if (is_new) {
    drawn_ = 0;
    put(told_at_start(id_, AT_RANDOM), draw());
  }
  return is_new;
}

Nanos Program::clock() {
  constexpr std::uint64_t kTime = (std::uint64_t{1} << kClockBits) - 1;
  clock_shows_ = static_cast<Nanos>(at<std::uint64_t>(clock_) & kTime);
  return clock_shows_;
}

void Program::set_clock(Nanos time) {
  if (time != clock_shows_) put(clock_, clock_shows_ = time);
}

bool Program::wait_for_end(int milliseconds) const {
  pollfd end = {handle_, POLLIN, 0};
  return handle_ < 0 || poll(&end, 1, milliseconds) != 0;  // without a handle, it had ended before we looked
}

void Program::kill() const { syscall(SYS_pidfd_send_signal, handle_, SIGKILL, nullptr, 0); }

std::int64_t Program::computed() const {
  constexpr int kOfProcess = 2;  // selects its CPU time
  timespec time = {};
  clock_gettime((~static_cast<clockid_t>(id_) << 3) | kOfProcess, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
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

char state_of(pid_t thread) {
  const std::string state = status_of(thread, "State:");
  return state.empty() ? 'X' : state[0];
}

std::string status_of(pid_t thread, const std::string& key) {
  std::ifstream file(fmt::format("/proc/{}/status", thread));
  for (std::string line; std::getline(file, line);)
    if (line.starts_with(key))
      return line.substr(std::min(line.find_first_not_of(" \t", key.size()), line.size()));
  return "";
}

}  // namespace hearsay::host
