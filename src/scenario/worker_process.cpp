#include "scenario/worker_process.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <string_view>
#include <system_error>

#include "base/errors.hpp"
#include "base/new_process.hpp"

namespace hearsay::scenario {
namespace {

using WorkerMessage = WorkerProcess::Message;

void append_with_length(std::string& bytes, std::string_view text) {
  const std::size_t length = text.size();
  bytes.append(reinterpret_cast<const char*>(&length), sizeof length).append(text);
}

/// Returns the length-prefixed string at the start of `bytes`, or nothing if it is incomplete.
std::optional<std::string_view> first_with_length(std::string_view bytes) {
  std::size_t length = 0;
  if (bytes.size() < sizeof length) return std::nullopt;
  std::memcpy(&length, bytes.data(), sizeof length);
  bytes.remove_prefix(sizeof length);
  return bytes.size() < length ? std::nullopt : std::optional(bytes.substr(0, length));
}

bool send_message(int socket, const WorkerMessage& message) {
  std::string parts;
  for (const std::string& part : message) append_with_length(parts, part);
  std::string bytes;
  append_with_length(bytes, parts);
  for (std::string_view left = bytes; !left.empty();) {
    const ssize_t sent = send(socket, left.data(), left.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return false;
    if (sent > 0) left.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

std::optional<WorkerMessage> receive_message(int socket) {
  std::string bytes;
  std::array<char, 16'384> buffer;
  while (!first_with_length(bytes)) {
    const ssize_t received = recv(socket, buffer.data(), buffer.size(), 0);
    if (received == 0 || (received < 0 && errno != EINTR)) return std::nullopt;
    if (received > 0) bytes.append(buffer.data(), static_cast<std::size_t>(received));
  }
  WorkerMessage message;
  std::string_view parts = first_with_length(bytes).value();
  while (const std::optional<std::string_view> part = first_with_length(parts)) {
    message.emplace_back(*part);
    parts.remove_prefix(sizeof(std::size_t) + part->size());
  }
  return message;
}

rlim_t mapped_bytes() {
  rlim_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  return pages * static_cast<rlim_t>(sysconf(_SC_PAGESIZE));
}

/// Replaces the environment, so that neither the time zone nor files in the user's home can affect a
/// response. It assigns `environ` directly, because `setenv` takes a lock that another thread may have held
/// at the fork.
void fix_environment() {
  static char zone[] = "TZ=UTC0";
  static char home[] = "HOME=/dev/null";
  static char* fixed[] = {zone, home, nullptr};
  environ = fixed;
}

/// Sets up the child: closes all descriptors except `socket`, which becomes descriptor 0, and limits the
/// memory. Blocks all signals except SIGPROF, which enforces the time limit.
void isolate_worker(int socket, rlim_t max_mapped_bytes) {
  fix_environment();
  if (dup2(socket, STDIN_FILENO) < 0) _exit(1);
  closefrom(STDOUT_FILENO);
  prctl(PR_SET_DUMPABLE, 0);
  rlimit memory = {};
  getrlimit(RLIMIT_AS, &memory);
  memory.rlim_cur = std::min(memory.rlim_cur, max_mapped_bytes);
  setrlimit(RLIMIT_AS, &memory);
  sigset_t blocked;
  sigfillset(&blocked);
  sigdelset(&blocked, SIGPROF);
  for (const int number : {SIGPROF, SIGABRT}) std::signal(number, SIG_DFL);
  sigprocmask(SIG_SETMASK, &blocked, nullptr);
}

[[noreturn]] void serve_calls(const std::function<WorkerMessage(const WorkerMessage&)>& handle,
                              Duration limit) try {
  const itimerval timer = {.it_interval = {}, .it_value = {limit / kSecond, limit % kSecond}};
  send_message(STDIN_FILENO, {});
  while (const std::optional<WorkerMessage> request = receive_message(STDIN_FILENO))
    if (setitimer(ITIMER_PROF, &timer, nullptr) != 0 || !send_message(STDIN_FILENO, handle(*request))) break;
  _exit(0);
} catch (...) {
  _exit(1);
}

[[noreturn]] void refuse_worker(int error) {
  throw CannotRun("cannot start another process: " + std::generic_category().message(error));
}

}  // namespace

WorkerProcess::WorkerProcess(const std::function<Message(const Message&)>& handle, const Limits& limits) {
  const rlim_t max_mapped_bytes = mapped_bytes() + limits.memory_bytes;
  std::array<int, 2> sockets = {};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0) refuse_worker(errno);
  const std::scoped_lock lock(new_process_mutex());
  child_ = fork();
  if (child_ == 0) {
    isolate_worker(sockets[1], max_mapped_bytes);
    serve_calls(handle, limits.processor_time);
  }
  const int error = errno;
  socket_ = sockets[0];
  close(sockets[1]);
  if (child_ > 0) {
    receive_message(socket_);  // Waits until the child has closed the inherited descriptors.
    return;
  }
  close(socket_);
  refuse_worker(error);
}

// Ends the worker and reaps it. Hearsay may have forked since the worker started, leaving a guard process
// (host/guard.hpp) that cleans up after it. `shutdown` makes the worker see the end of its input even if that
// process holds a copy of the socket. `waitpid` fails immediately if the worker is now the child of that
// process, or was already reaped.
WorkerProcess::~WorkerProcess() {
  shutdown(socket_, SHUT_RDWR);
  close(socket_);
  while (waitpid(child_, nullptr, 0) < 0 && errno == EINTR) continue;
}

std::optional<WorkerProcess::Message> WorkerProcess::call(const Message& request) const {
  return send_message(socket_, request) ? receive_message(socket_) : std::nullopt;
}

bool WorkerProcess::has_ended() const {
  pollfd state = {.fd = socket_, .events = POLLIN, .revents = 0};
  return poll(&state, 1, 0) > 0;
}

}  // namespace hearsay::scenario
