#include "host/call_restarts.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <future>
#include <thread>
#include <utility>

#include "host/filter.hpp"
#include "host/proc.hpp"

namespace hearsay::host {

#ifdef __x86_64__

namespace {

/// If a signal has interrupted a system call of `thread` that Hearsay's seccomp filter may intercept, makes
/// the kernel restart that call after the signal handler. Otherwise the interception could make the call fail
/// with an EINTR that the program never gets without Hearsay. A blocking `wait4` or `waitid` is left alone,
/// since a signal interrupts those without Hearsay, too.
void restart_if_trapped(pid_t thread) {
  constexpr long kRestartIfHandlerAllows = -512;  // ERESTARTSYS
  constexpr long kRestartAlways = -513;           // ERESTARTNOINTR
  user_regs_struct registers = {};
  if (ptrace(PTRACE_GETREGS, thread, 0, &registers) != 0) return;
  const auto number = static_cast<int>(registers.orig_rax);
  const bool blocks = (number == SYS_wait4 && (registers.rdx & WNOHANG) == 0) ||
                      (number == SYS_waitid && (registers.r10 & WNOHANG) == 0);
  if (static_cast<long>(registers.rax) != kRestartIfHandlerAllows || blocks ||
      !may_be_trapped_in_real_time(number))
    return;
  registers.rax = static_cast<unsigned long>(kRestartAlways);
  ptrace(PTRACE_SETREGS, thread, 0, &registers);
}

void resume_tracee(pid_t thread, int status) {
  const int event = status >> 8;
  const int signal = status & 0xff;
  if (event == 0) restart_if_trapped(thread);
  const bool is_group_stop = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
  ptrace(is_group_stop ? PTRACE_LISTEN : PTRACE_CONT, thread, 0, event == 0 ? long{signal} : 0L);
}

/// Lets the parent of an ended tracee see its exit, which the kernel allows only after the tracer has waited
/// for it. If the parent is Hearsay, that wait also reaps the tracee, and destroys its exit status. So this
/// first gives the thread of `RealTimeCalls`, which records crashes, up to 100 ms to read that status.
void release_tracee(pid_t thread) {
  constexpr int kMaxPauses = 100;
  for (int pauses = 0; pauses < kMaxPauses; ++pauses, usleep(1'000))
    if (const ProcessStatus status = status_of(thread); status.process != thread || status.parent != getpid())
      break;
  waitpid(thread, nullptr, WNOHANG | __WALL | __WNOTHREAD);
}

/// The loop of the tracer thread, which runs until `first` ends. The kernel detaches the remaining tracees
/// when the thread exits.
void serve_tracees(pid_t first) {
  for (;;) {
    siginfo_t event = {};
    if (waitid(P_ALL, 0, &event, WEXITED | WSTOPPED | WNOWAIT | __WALL | __WNOTHREAD) != 0) {
      if (errno != EINTR) return;
    } else if (event.si_code == CLD_TRAPPED || event.si_code == CLD_STOPPED) {
      resume_tracee(event.si_pid, event.si_status);
    } else if (event.si_pid == first) {
      return;
    } else {
      release_tracee(event.si_pid);
    }
  }
}

}  // namespace

void restart_interrupted_calls(pid_t first) {
  std::promise<void> attached;
  const std::future<void> is_attached = attached.get_future();
  std::thread([first, attached = std::move(attached)]() mutable {
    ptrace(PTRACE_SEIZE, first, 0, long{PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK});
    attached.set_value();
    serve_tracees(first);
  }).detach();
  is_attached.wait();
}

#else

void restart_interrupted_calls(pid_t) {}

#endif

}  // namespace hearsay::host
