#include "host/tracer.hpp"

#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "host/go_runtime.hpp"
#include "host/proc.hpp"

namespace hearsay::host {
namespace {

constexpr useconds_t kPause = 200;

/// A looping thread is first sampled by single-stepping, and then at intervals. Single steps are needed
/// because some CPUs never take an interrupt in the few instructions of a loop that only calls a short
/// function.
constexpr int kSingleSteps = 400;
constexpr int kSamples = kSingleSteps + 800;

bool is_stopped(pid_t thread) {
  siginfo_t news = {};
  return waitid(P_PID, static_cast<id_t>(thread), &news, WSTOPPED | WNOHANG | WNOWAIT | __WALL) == 0 &&
         news.si_pid != 0;
}

/// Whether the stack `now` ends with the frames of `at_signal`, so that the thread is still where it got the
/// signal, or in its handler. A stack of `kMaxFrames` is truncated, so it may be missing the outer frames.
bool leads_to(const Backtrace& now, const Backtrace& at_signal) {
  for (auto from = now.begin(); from != now.end(); ++from)
    if (const auto [ours, theirs] = std::mismatch(from, now.end(), at_signal.begin(), at_signal.end());
        ours == now.end() && (theirs == at_signal.end() || now.size() == kMaxFrames))
      return true;
  return false;
}

/// Whether the signal that stopped `thread` was sent to its whole process, so that the kernel chose the
/// thread.
bool is_for_any_thread(pid_t thread) {
  siginfo_t signal = {};
  return ptrace(PTRACE_GETSIGINFO, thread, 0, &signal) == 0 &&
         (signal.si_code == SI_USER || signal.si_code == SI_QUEUE);
}

}  // namespace

Tracer::Tracer(const std::vector<pid_t>& threads, pid_t child)
    : child_(child), threads_(threads.begin(), threads.end()), tracer_([this] { follow(); }) {
  attached_.get_future().wait();
}

std::vector<Frame> Tracer::finish(pid_t spinning, std::function<void()> release) {
  release_ = std::move(release);
  spinning_ = spinning;
  is_over_ = true;
  if (tracer_.joinable()) tracer_.join();
  return stack_;
}

/// The loop of the tracer thread. Its wait for the looping thread to stop is bounded, since a thread in
/// uninterruptible sleep does not stop.
void Tracer::follow() {
  constexpr int kPausesForStop = 5'000;
  constexpr long kEvents =
      PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXIT;
  std::erase_if(threads_, [](pid_t thread) { return ptrace(PTRACE_SEIZE, thread, 0, kEvents) != 0; });
  attached_.set_value();
  for (int pauses = 0; pauses < kPausesForStop; pauses += has_interrupted_ ? 1 : 0, usleep(kPause)) {
    if (is_over_ && !std::exchange(has_interrupted_, true)) {
      if (spinning_ == 0 || ptrace(PTRACE_INTERRUPT, spinning_.load(), 0, 0) != 0) return;
      release_();
    }
    for (const pid_t thread : std::set(threads_))
      if (serve(thread)) return;
  }
}

/// Handles the pending ptrace event of `thread`, if any. Returns true once the stack of a fatal signal or of
/// the loop is captured.
bool Tracer::serve(pid_t thread) {
  siginfo_t news = {};
  if (waitid(P_PID, static_cast<id_t>(thread), &news, WSTOPPED | WEXITED | WNOHANG | WNOWAIT | __WALL) != 0)
    threads_.erase(thread);
  if (news.si_pid == 0) return false;
  if (news.si_code != CLD_TRAPPED && news.si_code != CLD_STOPPED) {
    if (thread != child_) waitpid(thread, nullptr, __WALL);
    threads_.erase(thread);
    return false;
  }
  const int event = news.si_status >> 8;
  const int signal = event == 0 ? news.si_status : 0;
  if (unsigned long message = 0;
      event != 0 && event != PTRACE_EVENT_STOP && ptrace(PTRACE_GETEVENTMSG, thread, 0, &message) == 0) {
    if (event == PTRACE_EVENT_EXIT)
      note_exit(thread, static_cast<int>(message));
    else
      threads_.insert(static_cast<pid_t>(message));
  }
  const bool is_looping = has_interrupted_ && thread == spinning_;
  const bool may_be_fatal = signal > 0 && std::ranges::contains(kFatalSignals, signal);
  const bool is_done = is_looping ? note_loop(thread) : may_be_fatal && note_signal(thread, signal);
  const auto resume = is_looping && samples_ < kSingleSteps ? PTRACE_SINGLESTEP : PTRACE_CONT;
  ptrace(is_done ? PTRACE_DETACH : resume, thread, 0, is_looping && signal == SIGTRAP ? 0L : long{signal});
  if (is_looping && !is_done) {
    usleep(kPause);
    if (!is_stopped(thread)) ptrace(PTRACE_INTERRUPT, thread, 0, 0);
  }
  return is_done;
}

/// Takes one stack sample of a looping thread, and returns whether there are enough samples. The aim is to
/// find the function that contains the loop. The first sample is kept, but its innermost frames are just what
/// the loop happened to call. So later samples set `was_returned_from` on the frames that the thread has
/// left. Only a sample with a shallower stack than all earlier ones needs a backtrace.
bool Tracer::note_loop(pid_t thread) {
  if (const std::uint64_t top = stack_pointer_of(thread); samples_ == 0 || top > outermost_) {
    outermost_ = top;
    const std::vector<Frame> frames = frames_of(thread, backtrace_of(thread));
    if (samples_ == 0) stack_ = frames;
    const auto is_same = [](const Frame& one, const Frame& other) {
      return one.function == other.function && (!one.function.empty() || one.offset == other.offset);
    };
    auto frame = std::mismatch(stack_.rbegin(), stack_.rend(), frames.rbegin(), frames.rend(), is_same).first;
    for (; frame != stack_.rend() && !frames.empty(); ++frame) frame->was_returned_from = true;
  }
  return ++samples_ == kSamples;
}

/// Returns whether `signal` kills the process, and if so captures the stack. If a signal handler has raised
/// the signal, it uses the stack of the original signal that the handler caught.
bool Tracer::note_signal(pid_t thread, int signal) {
  const ProcessStatus status = status_of(thread);
  Backtrace backtrace = backtrace_of(thread);
  if ((status.handled & signal_bit(signal)) != 0) {
    handled_[status.process] = {thread, signal, std::move(backtrace)};
    return false;
  }
  const Handled& last = handled_[status.process];
  const bool is_from_handler = thread == last.thread ? leads_to(backtrace, last.backtrace)
                                                     : signal == last.signal && is_for_any_thread(thread);
  stack_ = frames_of(thread, is_from_handler ? last.backtrace : backtrace);
  return true;
}

/// If a thread exits from the handler of a fatal signal, captures the stack of that signal. A Go panic
/// counts, too, although Go returns from the handler before it panics.
void Tracer::note_exit(pid_t thread, int status) {
  const auto found = handled_.find(status_of(thread).process);
  if (found == handled_.end() || found->second.thread != thread) return;
  const Backtrace& fault = found->second.backtrace;
  if (is_panic_of_go(thread, status) || leads_to(backtrace_of(thread), fault))
    stack_ = frames_of(thread, fault);
}

}  // namespace hearsay::host
