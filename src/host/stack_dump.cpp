// Captures the stacks of all threads of an unresponsive program.

#include <fmt/format.h>
#include <pthread.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "host/backtrace.hpp"
#include "host/build.hpp"
#include "host/node.hpp"
#include "host/proc.hpp"
#include "host/supervisor.hpp"

namespace hearsay::host {
namespace {

/// Attaches to a thread that is blocked in a trapped call, and stops it before it runs any code. Returns
/// whether that worked.
bool stop(const Supervisor& supervisor, const Thread& thread) {
  constexpr int kMaxPauses = 1'000;
  if (ptrace(PTRACE_SEIZE, thread.id, 0, 0) != 0 || ptrace(PTRACE_INTERRUPT, thread.id, 0, 0) != 0)
    return false;
  supervisor.release(thread);
  for (int pauses = 0; pauses < kMaxPauses; ++pauses, usleep(1'000))
    if (siginfo_t news = {};
        waitid(P_PID, static_cast<id_t>(thread.id), &news, WSTOPPED | WNOHANG | __WALL) != 0 ||
        news.si_pid != 0)
      return news.si_pid != 0;
  return false;
}

/// Returns the owner of the glibc mutex for which `thread` waits. If the thread waits on another kind of
/// futex, the result is arbitrary.
pid_t holder_of_mutex(const Thread& thread) {
  return thread.wait.futex == 0 ? 0 : thread.process->at<pthread_mutex_t>(thread.wait.futex).__data.__owner;
}

/// Captures the stacks of `process`, and of all other processes that have sockets. A temporary thread does
/// the tracing, so that the kernel detaches when it ends.
Stacks traced_stacks(const Supervisor& supervisor, pid_t process) {
  Stacks stacks;
  std::vector<const Thread*> stopped;
  std::thread([&] {
    for (const auto& thread : supervisor.machine().threads) {
      if ((thread->process->id() != process && thread->process->files.sockets() == 0) ||
          !stop(supervisor, *thread))
        continue;
      stopped.push_back(thread.get());
      stacks.threads.push_back(
          {frames_of(thread->id, backtrace_of(thread->id)), thread->wait.until == kForever});
      stacks.lines.push_back(fmt::format("thread {} ({}):", stopped.size(), status_of(thread->id).name));
      int depth = 0;
      for (const Frame& frame : stacks.threads.back().frames)
        stacks.lines.push_back(fmt::format("  #{} {}", depth++, frame.text()));
      stacks.lines.emplace_back();
    }
    for (std::size_t i = 0; i < stopped.size(); ++i)
      if (const auto holder = std::ranges::find(stopped, holder_of_mutex(*stopped[i]), &Thread::local_id);
          holder != stopped.end())
        stacks.threads[i].waits_for = static_cast<std::size_t>(holder - stopped.begin());
  }).join();
  return stacks;
}

}  // namespace

/// Go and Java are sent a signal that makes them print their stacks, which are more useful than what a tracer
/// sees. Other programs are traced.
Stacks Node::dump_stacks(Tick now) {
  constexpr int kMaxRuns = 1'000;
  if (!supervisor_) return {};
  Machine& machine = supervisor_->machine();
  const pid_t process = main_process();
  const bool is_go = std::ranges::any_of(
      machine.processes, [process](const auto& each) { return each->id() == process && each->is_go; });
  if (!is_go && !program_of(process).ends_with("/java")) return traced_stacks(*supervisor_, process);

  machine.stalls.clear();
  // Go prints its oldest goroutines first, and thousands more may have queued up. Each line takes many system
  // calls, so the dump is cut short.
  constexpr std::size_t kLinesOfGo = 2'000;
  machine.traces.enough = is_go ? kLinesOfGo : 0;
  machine.hangs_after = std::max(machine.hangs_after, 20 * kNanosInSecond);
  // Treat every line as part of a stack trace, so that it is captured when the program writes it, before a
  // wrapper script can change it.
  machine.traces.begins = [](std::string_view) { return true; };
  ::kill(process, is_go ? SIGABRT : SIGQUIT);
  machine.signalled();
  try {
    for (int runs = 0; runs < kMaxRuns && next() <= now + kSecond; ++runs) run(std::max(now, next()));
  } catch (const EnoughLines&) {
    machine.traces.enough = 0;
  }
  Stacks stacks;
  for (TraceLine& line : take_trace_lines()) stacks.lines.push_back(std::move(line.text));
  return stacks;
}

}  // namespace hearsay::host
