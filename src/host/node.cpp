#include "host/node.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <mutex>
#include <random>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/free_memory.hpp"
#include "host/disk.hpp"
#include "host/last_words.hpp"
#include "host/launch.hpp"
#include "host/net/stack.hpp"
#include "host/own_files.hpp"
#include "host/proc.hpp"
#include "host/process_table.hpp"
#include "host/real_time_calls.hpp"
#include "host/supervisor.hpp"
#include "host/syscalls/disk_faults.hpp"
#include "host/tracer.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

/// A cache of shortcuts. A shortcut is a `Launch` that skips a wrapper, such as pyenv's python3, which runs
/// dozens of programs before the real one. The first node in virtual time reveals the real program, and all
/// later nodes start it directly.
class Shortcuts {
 public:
  bool knows(const Command& command) {
    const std::lock_guard lock(mutex_);
    return known_.contains(command);
  }
  std::optional<Launch> find(const Command& command) {
    const std::lock_guard lock(mutex_);
    const auto found = known_.find(command);
    return found == known_.end() ? std::nullopt : found->second;
  }
  void add(const Command& command, const std::optional<Launch>& launch) {
    const std::lock_guard lock(mutex_);
    known_.emplace(command, launch);
  }

 private:
  std::mutex mutex_;
  // An empty value means that the command has no safe shortcut.
  std::map<Command, std::optional<Launch>> known_;
};

Shortcuts& shortcuts() {
  static Shortcuts shortcuts;
  return shortcuts;
}

/// Returns the read end and the write end of a new pipe. Throws `CannotRun`.
std::array<Descriptor, 2> open_pipe() {
  std::array<int, 2> ends = {};
  if (pipe2(ends.data(), O_CLOEXEC) != 0)
    throw CannotRun(fmt::format("cannot open a pipe for a node: {}", std::strerror(errno)));
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

/// Whether `child` has ended, without reaping it. A ptrace stop does not count.
bool has_child_ended(pid_t child, int options) {
  siginfo_t event = {};
  if (waitid(P_PID, static_cast<id_t>(child), &event, WEXITED | WNOWAIT | options) != 0)
    return errno != EINTR;
  return event.si_pid != 0 && event.si_code != CLD_TRAPPED && event.si_code != CLD_STOPPED;
}

/// Starts a program in real time. If the real machine allows it, a few of its system calls are trapped.
std::pair<pid_t, std::unique_ptr<RealTimeCalls>> start_in_real_time(const std::vector<Launch>& launches,
                                                                    const std::array<int, 3>& files,
                                                                    const Disk* disk, StreamEnd& standard) {
  if (disk == nullptr) return {start(launches, files, nullptr, nullptr), nullptr};
  pid_t process = 0;
  try {
    const bool has_table = disk->isolation() != nullptr && disk->isolation()->process_table();
    SeccompFilter filter({.real_time = true, .reading = watches_build(), .signals = !has_table});
    process = start(launches, files, &filter, disk->isolation());
    return {process, std::make_unique<RealTimeCalls>(filter.listener(), process, *disk, standard)};
  } catch (const NotVirtual&) {
    if (process > 0 && kill(process, SIGKILL) == 0) waitpid(process, nullptr, 0);
  }
  return {start(launches, files, nullptr, disk->isolation()), nullptr};
}

}  // namespace

Node::Node(NodeSetup setup) : setup_(std::move(setup)) {}

Node::~Node() { kill(); }

/// Input that was queued earlier is delivered only after the program has started, so that all nodes start in
/// the same way.
void Node::start(Tick now) {
  const std::string input(standard_.unsent());
  standard_ = {};
  launch(now);
  if (supervisor_ && setup_.network == nullptr && !shortcuts().knows(setup_.command)) find_shortcut(now);
  constexpr std::uint64_t kWeightOfStart = 4;
  if (supervisor_ && setup_.calls != nullptr) *setup_.calls += kWeightOfStart * supervisor_->machine().calls;
  if (!input.empty()) standard_.give(input);
}

/// If the command ran wrapper programs first, checks whether later nodes can skip them.
///
/// A wrapper may give each node something unique, such as a random directory or a name. To detect that, the
/// command runs a second time, with other random numbers and another node directory. The shortcut is the
/// `Launch` as recorded at `execve`, since the program may later change its working directory or its title.
void Node::find_shortcut(Tick now) {
  const Machine& machine = supervisor_->machine();
  if (machine.processes.size() != 1 || machine.ended_count == 0) return;
  // If one of the wrapper's processes has crashed, make no shortcut: skipping the wrapper would hide that
  // crash.
  if (std::ranges::any_of(machine.ends, &ProcessExit::is_crash)) return;
  const std::optional<Launch> first = begun_;
  if (!first || has_touched_disk() || !launch_of(process_, setup_.directory)) return;
  kill();
  const std::string own = std::exchange(setup_.directory, setup_.directory + "-again");
  make_directories(setup_.directory, setup_.directory);
  launch(now);
  const bool is_same = begun_ == with_directory(*first, setup_.directory);
  shortcuts().add(setup_.command, is_same ? first : std::nullopt);
  kill();
  remove_tree(std::exchange(setup_.directory, own));
  setup_.incarnation -= 2;  // Undo the two trial launches, so that this node starts like all others.
  launch(now);
}

bool Node::has_touched_disk() const { return setup_.disk != nullptr && setup_.disk->is_touched(); }

void Node::launch(Tick now) {
  const bool has_network = setup_.network != nullptr;
  HEARSAY_CHECK(!has_network || setup_.randomness, "a virtual network needs virtual time");
  const Descriptor log = has_network ? Descriptor() : open_to_write(setup_.log, O_APPEND);
  if (!log && !has_network)
    throw CannotRun(fmt::format("{}: cannot open the log of a node: {}", setup_.log, std::strerror(errno)));
  auto [their_input, our_input] = open_pipe();
  auto [our_output, their_output] = open_pipe();
  for (const Descriptor* ours : {&our_input, &our_output}) fcntl(ours->number(), F_SETFL, O_NONBLOCK);
  standard_.connect(std::move(our_input), std::move(our_output));
  std::optional<SeccompFilter> filter;
  if (setup_.randomness)
    filter.emplace(SeccompFilter::Traps{setup_.traps_writes || setup_.traps_files, has_network,
                                        setup_.command.container != nullptr});
  if (filter && setup_.has_debugger) filter->admit_debuggers();
  // The shortcut is used only on an empty disk, since a wrapper script may act differently if it finds files
  // there.
  std::optional<Launch> shortcut = filter && !has_network ? shortcuts().find(setup_.command) : std::nullopt;
  if (std::error_code error;
      shortcut && (has_touched_disk() || !std::filesystem::is_empty(setup_.directory, error)))
    shortcut.reset();
  const std::vector<Launch> launches = shortcut ? std::vector{with_directory(*shortcut, setup_.directory)}
                                                : launches_of(setup_.command, setup_.directory);
  if (std::error_code error; setup_.disk != nullptr)
    note_execution(
        setup_.disk->directory(),
        std::filesystem::absolute(std::filesystem::path(launches[0].directory) / launches[0].path, error));
  const std::array standard = {their_input.number(), their_output.number(),
                               (has_network ? their_output : log).number()};
  const Isolation* const isolation = setup_.disk != nullptr ? setup_.disk->isolation() : nullptr;
  process_table_ = isolation != nullptr ? isolation->process_table() : nullptr;
  // Choose the next process id in the node's PID namespace. On a virtual network, that happens once for the
  // machine, and the ids then keep growing. Otherwise it happens at each launch, so that the program's id is
  // the same with and without a shortcut.
  if (process_table_ && (!has_network || !process_table_->is_seeded()))
    process_table_->seed(
        setup_.randomness
            ? setup_.randomness->with("process ids").with(setup_.incarnation).block(0, 0, 0, 0)[0]
            : std::random_device()());
  if (!filter) {
    std::tie(process_, real_calls_) = start_in_real_time(launches, standard, setup_.disk, standard_);
    return;
  }
  process_ = host::start(launches, standard, &*filter, isolation);
  if (is_traced_) tracer_ = std::make_unique<Tracer>(std::vector{process_}, process_);
  Files files;
  files.set(STDIN_FILENO, std::make_shared<File>(File{StandardInput{}, std::move(their_input)}));
  files.set(STDOUT_FILENO, std::make_shared<File>(File{StandardOutput{}, std::move(their_output)}));
  if (has_network) files.set(STDERR_FILENO, files.known(STDOUT_FILENO));
  supervisor_ = std::make_unique<Supervisor>(
      Machine{standard_, filter->listener(), setup_.randomness->with(setup_.incarnation++),
              filter->defers_signals(), setup_.network, setup_.is_client, setup_.has_debugger, setup_.disk,
              setup_.boot.date() + setup_.clock_step * 1000, setup_.directory, setup_.hangs_after * 1000,
              setup_.absent},
      process_, std::move(files), setup_.is_abandoned);
  supervisor_->machine().stalls = setup_.stalls;
  supervisor_->machine().disk_faults = setup_.disk_faults;
  supervisor_->machine().is_exposed_writer = setup_.is_exposed_writer;
  supervisor_->machine().boot = setup_.boot;
  supervisor_->machine().traps_files = setup_.traps_files;
  supervisor_->machine().keeps_counters = setup_.keeps_counters;
  supervisor_->machine().container = setup_.command.container;
  supervisor_->machine().find_server = setup_.find_server;
  supervisor_->machine().process_table = process_table_.get();
  if (setup_.command.container) supervisor_->machine().processes.front()->ids = setup_.command.container->ids;
  supervisor_->machine().traces.begins = setup_.begins_trace;
  if (!has_network && !shortcuts().knows(setup_.command))
    supervisor_->machine().on_program = [this](pid_t process) {
      if (process == process_) begun_ = launch_of(process, setup_.directory);
    };
  supervisor_->run(now);
}

void Node::run(Tick now) {
  if (!supervisor_) {
    if (real_calls_) real_calls_->check();
    standard_.flush();
    return standard_.drain();
  }
  const std::uint64_t before = supervisor_->machine().calls;
  supervisor_->run(now);
  if (setup_.calls != nullptr) *setup_.calls += supervisor_->machine().calls - before;
}

Tick Node::next() const {
  if (!supervisor_ || has_stopped()) return kNever;
  return supervisor_->has_news() ? 0 : supervisor_->next();
}

void Node::stop_after(std::function<bool(std::string_view)> stops) {
  if (supervisor_) supervisor_->machine().stops_after = std::move(stops);
}

void Node::stop_before(std::function<bool(bool)> stops) {
  if (supervisor_) supervisor_->machine().stops_before = std::move(stops);
}

void Node::serve_debugger() {
  if (supervisor_) supervisor_->serve_debugger(0);
}

/// A container's first process is signalled only if it handles or blocks the signal, since Linux delivers no
/// other signals to process 1. A process that waits for a signal has blocked it.
void Node::terminate() {
  is_terminated_ = true;
  const Container* const container = setup_.command.container.get();
  const auto expects_signal = [this](int number) {
    const ProcessStatus status = status_of(process_);
    return ((status.handled | status.blocked) & signal_bit(number)) != 0;
  };
  if (container == nullptr)
    signal(SIGTERM);
  else if (process_ > 0 && (container->has_init || container->stop_signal == SIGKILL ||
                            expects_signal(container->stop_signal)))
    ::kill(process_, container->stop_signal);
  if (supervisor_) supervisor_->machine().signalled();
}

Machine* Node::machine() const { return supervisor_ ? &supervisor_->machine() : nullptr; }

void Node::step_clock(Duration step) {
  setup_.clock_step += step;
  if (supervisor_) supervisor_->step_clock(step * 1000);
}

void Node::set_stalls(std::vector<Stall> stalls) {
  setup_.stalls = std::move(stalls);
  if (supervisor_) supervisor_->machine().stalls = setup_.stalls;
  end_delays_of_calls();
}

void Node::end_delays_of_calls() {
  if (!supervisor_ || !setup_.stalls.empty() || has_disk_faults(supervisor_->machine())) return;
  Machine& machine = supervisor_->machine();
  for (const auto& thread : machine.threads)
    if (thread->is_stalled) {
      thread->wait.until = machine.now;
      *machine.has_news = true;
    }
}

pid_t Node::main_process() const {
  if (!supervisor_ || supervisor_->machine().processes.empty()) return process_;
  const auto& all = supervisor_->machine().processes;
  const auto found = std::ranges::find_if(all, [](const auto& each) { return each->files.sockets() > 0; });
  return (found == all.end() ? all.back() : *found)->id();
}

bool Node::has_stopped() const { return supervisor_ && supervisor_->machine().has_stopped; }

/// Signals the node's process group, and each of its processes that has left that group. In real time, only
/// the descendants of `process_` can be found.
void Node::signal(int number) const {
  if (process_ <= 0) return;
  std::vector<pid_t> all;
  if (supervisor_) {
    for (const auto& process : supervisor_->machine().processes) all.push_back(process->id());
  } else {
    all = children_of(process_);
    for (std::size_t i = 0; i < all.size(); ++i)
      std::ranges::copy(children_of(all[i]), std::back_inserter(all));
  }
  std::erase_if(all, [this](pid_t process) { return getpgid(process) == process_; });
  ::kill(-process_, number);
  for (const pid_t process : all) ::kill(process, number);
}

void Node::pause() const { signal(SIGSTOP); }
void Node::resume() const { signal(SIGCONT); }

/// Kills and reaps the node's processes. A program that has switched to a user whom Hearsay may not signal is
/// left behind. It may exit once its input is closed.
void Node::kill() {
  if (process_ > 0 && setup_.disk != nullptr && !setup_.randomness && !real_calls_)
    note_program(setup_.disk->directory(), process_, false);
  if (tracer_) stack_ = std::exchange(tracer_, nullptr)->finish();
  signal(SIGKILL);
  const bool is_ours = process_ > 0 && ::kill(process_, SIGKILL) == 0;
  supervisor_.reset();
  if (const pid_t process = std::exchange(process_, 0); is_ours) {
    while (!has_child_ended(process, 0)) continue;
    waitpid(process, nullptr, 0);
  }
  real_calls_.reset();
  process_table_.reset();
  standard_ = {};
}

std::optional<ProcessExit> Node::ending() {
  // An exit within this many calls after a refused io_uring is attributed to the refusal.
  constexpr std::uint64_t kCallsAfterIoUring = 10;
  if (standard_.untaken().size() > kMaxLine) {
    kill();
    return ProcessExit{ProcessExit::Cause::breach,
                       fmt::format("wrote a line of more than {} MiB", kMaxLine >> 20)};
  }
  if (setup_.network != nullptr ? !server_has_ended() : !standard_.has_ended()) return {};
  if (const Machine* machine = supervisor_ ? &supervisor_->machine() : nullptr;
      machine != nullptr && machine->refused_io_uring != 0 &&
      machine->calls - machine->refused_io_uring < kCallsAfterIoUring)
    throw NotVirtual("it insists on io_uring; let it fall back on epoll, as most libraries do");
  const std::string half =
      standard_.untaken().empty() || setup_.network != nullptr ? "" : ", in the middle of a line";
  ProcessExit exit = reap();
  exit.words += half;
  return exit;
}

std::vector<ProcessExit> Node::take_ends() {
  if (real_calls_) return real_calls_->take_crashes();
  return supervisor_ ? std::exchange(supervisor_->machine().ends, {}) : std::vector<ProcessExit>();
}

std::vector<TraceLine> Node::take_trace_lines() {
  return supervisor_ ? std::exchange(supervisor_->machine().traces.lines, {}) : std::vector<TraceLine>();
}

BusyLoop Node::take_busy_loop() {
  return supervisor_ ? std::exchange(supervisor_->machine().busy_loop, {}) : BusyLoop();
}

void Node::trace() {
  if (std::exchange(is_traced_, true) || !supervisor_) return;
  std::vector<pid_t> threads;
  for (const auto& thread : supervisor_->machine().threads) threads.push_back(thread->id);
  tracer_ = std::make_unique<Tracer>(threads, process_);
}

std::vector<Frame> Node::take_stack(bool hangs) {
  is_traced_ = false;
  if (!tracer_) return std::exchange(stack_, {});
  const std::unique_ptr<Tracer> tracer = std::move(tracer_);
  const Thread* const looping = hangs ? supervisor_->looping_thread() : nullptr;
  if (looping == nullptr) return tracer->finish();
  return tracer->finish(looping->id, [&] { supervisor_->release(*looping); });
}

/// Whether a program on a virtual network has ended. This looks at its processes rather than at the end of
/// its output, since a server may close its output, or leave its work to a child. A container ends with its
/// first process.
bool Node::server_has_ended() const {
  if (!supervisor_) return false;
  const Machine& machine = supervisor_->machine();
  if (machine.processes.empty() || (machine.container && std::ranges::contains(machine.ended, process_)))
    return true;
  siginfo_t end = {};
  return !is_terminated_ && std::ranges::contains(machine.ended, process_) &&
         waitid(P_PID, static_cast<id_t>(process_), &end, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         end.si_status != 0;
}

/// Waits briefly for the program to exit, kills it otherwise, and returns how it ended. Call this when the
/// program has closed its output.
ProcessExit Node::reap() {
  int status = 0;
  for (int waits = 0; !has_child_ended(process_, WNOHANG); ++waits) {
    if (waits == 99) {
      kill();
      return {ProcessExit::Cause::breach, "closed its standard output"};
    }
    usleep(1000);
  }
  signal(SIGKILL);  // Kills the remaining processes of the node.
  waitpid(process_, &status, 0);
  process_ = 0;
  kill();
  return ProcessExit::of_wait(status);
}

Duration Node::work() const { return processor_time_of(process_); }

bool Node::may_have_new_files() {
  return !supervisor_ || std::exchange(supervisor_->machine().creates_files, false);
}

Node::Usage Node::usage() const {
  if (!supervisor_) return {};
  Usage all = {.threads = supervisor_->machine().threads.size()};
  for (const auto& process : supervisor_->machine().processes) {
    const std::size_t sockets = process->files.sockets();
    all.sockets += sockets;
    all.files += std::max(descriptors_of(process->id()), sockets) - sockets;
    all.memory += static_cast<std::uint64_t>(anonymous_memory(process->id()));
  }
  return all;
}

int Node::port() const { return port_of(process_); }

std::string Node::last_words() const {
  std::ifstream log(setup_.log);
  return last_words_in(log);
}

}  // namespace hearsay::host
