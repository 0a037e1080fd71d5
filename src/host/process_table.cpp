#include "host/process_table.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>

#include "base/errors.hpp"
#include "base/new_process.hpp"
#include "host/launch.hpp"
#include "host/proc.hpp"

namespace hearsay::host {
namespace {

constexpr std::size_t kStackOfInit = 64 << 10;

/// A request to init: reap `orphan`, or, if that is 0, write `last_id` to ns_last_pid to choose the next
/// process id.
struct InitRequest {
  pid_t orphan = 0;
  std::array<char, 8> last_id = {};  // In decimal.
};

struct InitSetup {
  int users;
  int mounts;
  int channel;
  char* top_of_stack;
  pid_t init = -1;
};

/// Mounts the namespace's /proc, and returns a descriptor of ns_last_pid, or -1. It hides the command line
/// and the environment of init, which are Hearsay's, and often contain the name of the server.
long mount_own_proc() {
  if (syscall(SYS_mount, "proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0) return -1;
  const long last_id = syscall(SYS_openat, AT_FDCWD, "/proc/sys/kernel/ns_last_pid", O_WRONLY);
  if (last_id < 0 || syscall(SYS_pwrite64, last_id, "1", 1L, 0L) != 1) {
    syscall(SYS_umount2, "/proc", MNT_DETACH);
    return -1;
  }
  for (const char* const file : {"/proc/1/cmdline", "/proc/1/environ"})
    syscall(SYS_mount, "/dev/null", file, nullptr, MS_BIND, nullptr);
  return last_id;
}

/// The main function of init, process 1 of the namespace. It signals that it is ready, and then serves each
/// `InitRequest`. It shares `errno` with a thread of Hearsay, which resumes at that signal. So afterwards it
/// makes no call that can fail.
int run_init(void* setup) {
  constexpr int kChannel = 0;
  syscall(SYS_dup3, static_cast<const InitSetup*>(setup)->channel, kChannel, 0);
  const bool has_only_channel = syscall(SYS_close_range, kChannel + 1, ~0U, 0) == 0;
  syscall(SYS_prctl, PR_SET_NAME, "init", 0, 0, 0);
  const long last_id = has_only_channel ? mount_own_proc() : -1;
  for (InitRequest request; last_id >= 0 && syscall(SYS_write, kChannel, "", 1L) == 1 &&
                            syscall(SYS_read, kChannel, &request, sizeof request) > 0;) {
    if (request.orphan != 0)
      syscall(SYS_wait4, request.orphan, nullptr, WNOHANG | __WALL, nullptr);
    else
      syscall(SYS_pwrite64, last_id, request.last_id.data(), request.last_id.size(), 0L);
  }
  return static_cast<int>(syscall(SYS_exit, 0));
}

/// Creates the PID namespace, and starts init as a child of Hearsay. This runs in a temporary process, since
/// a process with threads cannot enter a user namespace.
int start_init(void* argument) {
  InitSetup& setup = *static_cast<InitSetup*>(argument);
  if ((setup.users < 0 || setns(setup.users, CLONE_NEWUSER) == 0) && setns(setup.mounts, CLONE_NEWNS) == 0 &&
      unshare(CLONE_NEWPID) == 0)
    setup.init = clone(run_init, setup.top_of_stack, CLONE_VM | CLONE_PARENT, argument);
  return static_cast<int>(syscall(SYS_exit, 0));
}

bool await_reply_of_init(int channel) {
  char reply = 0;
  return TEMP_FAILURE_RETRY(read(channel, &reply, 1)) == 1;
}

void send_to_init(const Descriptor& channel, const InitRequest& request) {
  if (TEMP_FAILURE_RETRY(send(channel.number(), &request, sizeof request, MSG_NOSIGNAL)) > 0)
    await_reply_of_init(channel.number());
}

}  // namespace

std::shared_ptr<ProcessTable> ProcessTable::create(const Descriptor& users, const Descriptor& mounts) {
  std::array<int, 2> ends = {};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    check_open_files();
    return nullptr;
  }
  auto table = std::make_shared<ProcessTable>();
  table->channel_ = Descriptor(ends[0]);
  table->stack_.resize(kStackOfInit);
  InitSetup setup = {users.number(), mounts.number(), ends[1], table->stack_.data() + kStackOfInit};
  std::vector<char> stack(kStackOfInit);
  bool is_ready = false;
  {
    const std::scoped_lock lock(
        new_process_mutex());  // Init has copies of Hearsay's descriptors until it replies.
    if (const pid_t starter = start_helper_process(start_init, &setup, stack, CLONE_VFORK | SIGCHLD);
        starter > 0)
      TEMP_FAILURE_RETRY(waitpid(starter, nullptr, 0));
    close(ends[1]);
    is_ready = await_reply_of_init(ends[0]);
  }
  if (setup.init <= 0) return nullptr;
  table->init_ = setup.init;
  if (!is_ready) return nullptr;
  table->handle_ = Descriptor(syscall(SYS_pidfd_open, setup.init, 0));
  table->namespace_ =
      Descriptor(open(fmt::format("/proc/{}/ns/pid", setup.init).c_str(), O_RDONLY | O_CLOEXEC));
  if (!table->handle_ || !table->namespace_)
    throw CannotRun(fmt::format("cannot open the PID namespace of a node: {}", std::strerror(errno)));
  return table;
}

/// The wait has a timeout, since a process that is stuck on a broken disk keeps init from exiting.
ProcessTable::~ProcessTable() {
  constexpr int kMillisecondsToExit = 2'000;
  if (init_ == 0) return;
  kill(init_, SIGKILL);
  pollfd end = {handle_.number(), POLLIN, 0};
  if (!handle_ || TEMP_FAILURE_RETRY(poll(&end, 1, kMillisecondsToExit)) > 0)
    TEMP_FAILURE_RETRY(waitpid(init_, nullptr, 0));
}

bool ProcessTable::enter() const { return setns(namespace_.number(), CLONE_NEWPID) == 0; }

/// The ids stay below 32,768, which is `pid_max` on many machines.
void ProcessTable::seed(std::uint32_t random) {
  constexpr std::uint32_t kFirst = 1'000;
  constexpr std::uint32_t kCount = 29'000;
  InitRequest request;
  fmt::format_to_n(request.last_id.data(), request.last_id.size(), "{:<8}", kFirst + random % kCount);
  const std::scoped_lock lock(mutex_);
  send_to_init(channel_, request);
  is_seeded_ = true;
}

void ProcessTable::reap_if_adopted(pid_t process) {
  const std::scoped_lock lock(mutex_);
  if (const ProcessStatus status = status_of(process); status.parent == init_ && status.local_id > 0)
    send_to_init(channel_, {.orphan = status.local_id});
}

/// Without a PID namespace, Hearsay itself adopts the orphans.
bool reap_if_orphan(pid_t process, ProcessTable* table) {
  if (table != nullptr)
    table->reap_if_adopted(process);
  else
    waitpid(process, nullptr, WNOHANG);
  return kill(process, 0) != 0 && errno == ESRCH;
}

}  // namespace hearsay::host
