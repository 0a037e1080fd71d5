#include "host/next_call.hpp"

#include <sys/ioctl.h>
#include <unistd.h>
#include <cerrno>
#include <csignal>
#include <ctime>

#include <atomic>

namespace hearsay::host {
namespace {

// A timer's signal ends the blocking receive in `wait_for_call`. ThreadSanitizer defers a signal handler
// until the system call returns, so the receive would never end. The timer is therefore disabled in such
// builds.
#if defined(__SANITIZE_THREAD__)
constexpr bool kHasHandlers = false;
#elif defined(__has_feature)
constexpr bool kHasHandlers = !__has_feature(thread_sanitizer);
#else
constexpr bool kHasHandlers = true;
#endif

thread_local seccomp_notif received_call = {};
thread_local std::atomic<bool> is_alarm_set = false;

/// The handler of the timer's SIGURG, which ends the blocking receive in `wait_for_call`. It has SA_RESTART,
/// so that it does not disturb the thread's other system calls, but that restarts the receive, too. So it
/// dirties `received_call`: the restarted receive then fails, since the kernel requires a zeroed buffer.
void on_alarm(int) {
  received_call.flags = 1;
  is_alarm_set = false;
}

class Alarm {
 public:
  Alarm() {
    struct sigaction action = {};
    action.sa_handler = on_alarm;
    action.sa_flags = SA_RESTART;
    sigevent event = {};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGURG;
    event._sigev_un._tid = gettid();
    sigset_t ours;
    sigemptyset(&ours);
    sigaddset(&ours, SIGURG);
    exists_ = kHasHandlers && sigaction(SIGURG, &action, nullptr) == 0 &&
              pthread_sigmask(SIG_UNBLOCK, &ours, nullptr) == 0 &&
              timer_create(CLOCK_MONOTONIC, &event, &timer_) == 0;
  }
  ~Alarm() {
    if (exists_) timer_delete(timer_);
  }
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  /// Arms the timer, unless it is already armed. Returns whether it will fire.
  bool set(int milliseconds) {
    const itimerspec once = {{}, {milliseconds / 1'000, milliseconds % 1'000 * 1'000'000L}};
    if (exists_ && !is_alarm_set.exchange(true)) exists_ = timer_settime(timer_, 0, &once, nullptr) == 0;
    return exists_;
  }

  void clear() {
    const itimerspec never = {};
    if (exists_ && is_alarm_set) timer_settime(timer_, 0, &never, nullptr);
    is_alarm_set = false;
  }

 private:
  timer_t timer_ = {};
  bool exists_;
};

Alarm& alarm_of_thread() {
  thread_local Alarm alarm;
  return alarm;
}

}  // namespace

std::optional<seccomp_notif> wait_for_call(int listener, int milliseconds) {
  received_call = {};
  if (!alarm_of_thread().set(milliseconds) || ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &received_call) != 0)
    return {};
  return received_call;
}

void stop_waiting_for_calls() { alarm_of_thread().clear(); }

int listener_ioctl(int listener, unsigned long request, const void* argument) {
  return static_cast<int>(TEMP_FAILURE_RETRY(ioctl(listener, request, argument)));
}

}  // namespace hearsay::host
