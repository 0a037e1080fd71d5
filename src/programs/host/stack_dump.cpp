// The stacks of all threads of a program that no longer answers.

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "programs/host/backtrace.hpp"
#include "programs/host/build.hpp"
#include "programs/host/node.hpp"
#include "programs/host/proc.hpp"
#include "programs/host/supervisor.hpp"

namespace hearsay::host {
namespace {

/// Stops a thread whose call is trapped, before it runs any code. Returns whether that worked.
bool stop(const Supervisor& supervisor, const Thread& thread) {
  constexpr int kMostPauses = 1'000;
  if (ptrace(PTRACE_SEIZE, thread.id, 0, 0) != 0 || ptrace(PTRACE_INTERRUPT, thread.id, 0, 0) != 0)
    return false;
  supervisor.release(thread);
  for (int pauses = 0; pauses < kMostPauses; ++pauses, usleep(1'000))
    if (siginfo_t news = {};
        waitid(P_PID, static_cast<id_t>(thread.id), &news, WSTOPPED | WNOHANG | __WALL) != 0 ||
        news.si_pid != 0)
      return news.si_pid != 0;
  return false;
}

/// A thread of our own traces them. The kernel detaches when it ends.
std::vector<std::string> traced_stacks(const Supervisor& supervisor, pid_t process) {
  std::vector<std::string> lines;
  std::thread([&] {
    int count = 0;
    for (const auto& thread : supervisor.machine().threads) {
      if (thread->process->id() != process || !stop(supervisor, *thread)) continue;
      lines.push_back(fmt::format("thread {} ({}):", ++count, status_of(thread->id).name));
      int depth = 0;
      for (const Frame& frame : frames_of(thread->id, backtrace_of(thread->id)))
        lines.push_back(fmt::format("  #{} {}", depth++, frame.text()));
      lines.emplace_back();
    }
  }).join();
  return lines;
}

}  // namespace

/// The runtimes of Go and Java print better stacks than a tracer sees, if they get a signal.
std::vector<std::string> Node::dump_stacks(Tick now) {
  constexpr int kMostRuns = 1'000;
  if (!supervisor_) return {};
  Machine& machine = supervisor_->machine();
  const pid_t process = main_process();
  const bool is_go = std::ranges::any_of(
      machine.processes, [process](const auto& each) { return each->id() == process && each->is_go; });
  if (!is_go && !program_of(process).ends_with("/java")) return traced_stacks(*supervisor_, process);

  machine.stalls.clear();
  ::kill(process, is_go ? SIGABRT : SIGQUIT);
  machine.signalled();
  for (int runs = 0; runs < kMostRuns && next() <= now + kSecond; ++runs) run(std::max(now, next()));
  std::vector<std::string> lines;
  while (std::optional<std::string> line = standard_.take_line()) lines.push_back(*std::move(line));
  return lines;
}

}  // namespace hearsay::host
