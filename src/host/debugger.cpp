// Lets a debugger attach to a node in virtual time.
//
// A debugger stops all threads of a process with SIGSTOP, but a thread in a trapped system call cannot take a
// signal. So the supervisor sets the call aside: it ends the call with ERESTARTNOINTR, the thread stops, and
// the kernel repeats the call when the debugger continues. The node then proceeds as if nothing had happened.

#include <sys/ioctl.h>

#include <algorithm>
#include <csignal>

#include "host/next_call.hpp"
#include "host/supervisor.hpp"

namespace hearsay::host {

void Supervisor::set_calls_aside() {
  constexpr int kMakeAgain = 513;  // ERESTARTNOINTR
  for (const auto& thread : machine_.threads) {
    if (thread->state == Thread::State::running || thread->state == Thread::State::vforked) continue;
    const ProcessStatus status = status_of(thread->id);
    if (status.has_ended()) thread->is_set_aside = false;
    if (thread->is_set_aside || (status.pending & signal_bit(SIGSTOP)) == 0) continue;
    seccomp_notif_resp response = {.id = thread->call.id, .val = 0, .error = -kMakeAgain, .flags = 0};
    await_sleep(*thread);
    thread->is_set_aside =
        listener_ioctl(machine_.listener.number(), SECCOMP_IOCTL_NOTIF_SEND, &response) == 0;
  }
}

/// Returns whether `call` is the repetition of a call that was set aside. If so, its thread is blocked as
/// before.
bool Supervisor::reclaim_set_aside_call(const seccomp_notif& call) {
  const auto known = std::ranges::find(machine_.threads, static_cast<pid_t>(call.pid), &Thread::id);
  if (known == machine_.threads.end() || !(*known)->is_set_aside) return false;
  (*known)->call.id = call.id;
  (*known)->is_set_aside = false;
  return true;
}

bool Supervisor::serve_debugger(int milliseconds) {
  throw_if_abandoned();
  set_calls_aside();
  if (std::ranges::none_of(machine_.threads, &Thread::is_set_aside)) return false;
  pollfd calls = {machine_.listener.number(), POLLIN, 0};
  while (poll(&calls, 1, milliseconds) > 0 && (calls.revents & POLLIN) != 0) {
    seccomp_notif call = {};
    if (ioctl(calls.fd, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0 && !reclaim_set_aside_call(call))
      early_calls_.push_back(call);
    milliseconds = 0;
  }
  return true;
}

/// Blocks while the debugger keeps threads stopped. The supervisor must not complete any thread's trapped
/// call until all calls that were set aside have been repeated.
void Supervisor::await_debugger() {
  while (machine_.has_debugger && serve_debugger(kCallTimeoutMs)) continue;
}

}  // namespace hearsay::host
