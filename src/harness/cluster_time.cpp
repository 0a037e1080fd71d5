// The part of `Cluster` that advances the clock, runs the programs, and collects their output and exits.

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "harness/cluster.hpp"
#include "host/disk.hpp"
#include "host/errors.hpp"
#include "host/file_limit.hpp"

namespace hearsay::harness {
namespace {

/// Removes terminal escape codes and a trailing carriage return from a line.
void make_plain(std::string& line) {
  if (line.ends_with('\r')) line.pop_back();
  if (line.contains('\x1b')) line = without_colours(line);
}

}  // namespace

// ---- Time passes.

Tick Cluster::now() const {
  if (is_virtual()) return virtual_now_;
  return (std::chrono::steady_clock::now() - created_at_) / std::chrono::microseconds(1);
}

void Cluster::begin() {
  began_ = now();
  for (Machine& machine : all_) {
    machine.log->begin(began_);
    if (machine.container)
      for (const std::filesystem::path& path : machine.container->shared_files(machine.directory))
        machine.first_shared[path] = fingerprint_of(path);
    if (!machine.runs) continue;
    machine.first_files = data_files_of(machine);
    for (const std::filesystem::path& path : machine.disk->uses.changed_shared)
      if (std::filesystem::is_regular_file(status_of_name(path)))
        machine.first_shared[path] = fingerprint_of(path);
  }
}

Tick Cluster::clock_of(NodeId node) const { return std::llround(faults_.local_time(first_of(node), now())); }

Tick Cluster::next(NodeId node, const host::Node& program) const {
  const Tick by_its_clock = program.next();
  return by_its_clock == kNever ? kNever : faults_.when(first_of(node), static_cast<double>(by_its_clock));
}

Tick Cluster::next(NodeId node) const {
  const Machine& machine = all_[node];
  if (!machine.runs || (!faults_.all_handle_immediately() && faults_.is_paused(node))) return kNever;
  return machine.starts != kNever ? machine.starts : next(node, *machine.program);
}

/// Without network latency, programs that keep answering each other, or keep calling a key-value service that
/// Hearsay simulates, would hold virtual time at one instant forever. So after `kMaxRunsPerInstant` calls of
/// `wait` in which time stood still, the clock is forced ahead by `kResponseTime`.
void Cluster::wait(Tick until) {
  if (!is_virtual()) return wait_for_files(std::clamp<Duration>(until - now(), 0, 100 * kMillisecond));
  constexpr int kMaxRunsPerInstant = 1'000;
  constexpr Duration kResponseTime = 50;
  for (NodeId node = 0; node < all_.size(); ++node) until = std::min(until, next(node));
  runs_this_instant_ = until > virtual_now_ ? 0 : runs_this_instant_ + 1;
  virtual_now_ =
      std::max(until, virtual_now_ + (runs_this_instant_ > kMaxRunsPerInstant ? kResponseTime : 0));
}

/// In real time, sleeps for at most `max`, until a program has output or can accept more input.
void Cluster::wait_for_files(Duration max) const {
  std::vector<pollfd> files;
  for (const Machine& machine : all_) {
    if (!machine.runs) continue;
    files.push_back({machine.program->standard().output(), POLLIN, 0});
    files.push_back({machine.program->standard().input(), POLLOUT, 0});
  }
  const timespec time = {max / kSecond, static_cast<long>(max % kSecond * 1000)};
  ppoll(files.data(), files.size(), &time, nullptr);
}

// ---- Programs run.

/// A program sees only its machine's clock. If that clock is skewed, rounding could wake the program just
/// before it is due, so the time is raised to `program.next()`.
void Cluster::run_program(NodeId node, host::Node& program) const {
  if (host::PageCache* const cache = of(node).disk->cache()) cache->pass_time(now());
  program.run(is_virtual() ? std::max(clock_of(node), program.next()) : clock_of(node));
}

/// Starts or continues the node's program. Returns a description of the hang if the program never blocks, and
/// otherwise an empty string.
///
/// A follow-up run may have to capture the stack of a crash or hang that an earlier run showed
/// (`RunPlan::traced`). Tracing of the program then starts `kEarly` before the time of that event: a signal
/// handler may sleep before the program exits, and virtual time may still creep forward during a loop.
std::string Cluster::run_program(NodeId node) try {
  constexpr Duration kEarly = 2 * kSecond;
  for (const scenario::TracedExit& traced : options_.plan.traced)
    if (traced.node == node && (traced.at == 0 || (began_ > 0 && run_time() + kEarly >= traced.at)))
      program(node).trace();

  if (std::exchange(all_[node].starts, kNever) != kNever) {
    address_book_.set_running(node, true);
    if (host::PageCache* const cache = of(node).disk->cache()) cache->pass_time(now());
    program(node).start(clock_of(node));
  } else {
    run_program(node, program(node));
  }
  return "";
} catch (const host::OutOfMemory& why) {
  throw CannotRun(fmt::format("node {} {}", node, why.what()));
} catch (const host::NotVirtual& why) {
  // Decide whether a program that never blocks is hung, or only needs real time. Real time may help if the
  // program is still starting, or if one of its threads spins while it waits for another.
  if (const auto* hang = dynamic_cast<const host::NeverPauses*>(&why);
      hang != nullptr && (options_.may_hang || (began_ > 0 && program(node).usage().threads == 1)))
    return hang->deed();
  throw host::NotVirtual(fmt::format("node {} cannot have virtual time, since {}", node, why.what()));
}

void Cluster::report_log_line(NodeId node, std::string_view line, bool is_about_reads,
                              Listener& listener) const {
  if (line.ends_with('\r')) line.remove_suffix(1);
  std::string plain;
  if (line.contains('\x1b')) {
    plain = without_colours(line);
    if (!colours_.needs(line, plain)) line = plain;
  }
  log(node).add(now(), line);
  listener.logged(node, line, is_about_reads);
}

void Cluster::report_assertions(NodeId node, bool is_over, Listener& listener) {
  const std::optional<std::string> limit =
      all_[node].assertions.follow(is_over, [&](std::string_view line) { listener.asserted(node, line); });
  if (limit) listener.assertion_unobserved(node, *limit);
  if (is_over && all_[node].assertions.is_empty())
    listener.assertion_unobserved(
        node,
        "their file is empty, so they may wait in a buffer. A program that writes only "
        "failures looks the same. Let it write the line {} at its start, and flush each line");
}

std::uint64_t Cluster::run(NodeId node, Listener& listener) {
  constexpr std::size_t kBytesOfStep = 1'000;
  constexpr std::uint64_t kCallsOfStep = 4;
  Machine& machine = all_[node];
  host::Node& program = *machine.program;
  const std::string hang = run_program(node);
  if (!hang.empty()) program.standard().drop_middle();  // A hung program may have logged millions of lines.
  std::optional<std::string> line = program.standard().take_line();
  std::uint64_t steps = is_virtual() || line ? 1 : 0;
  const auto on_line = [&, is_about_reads = machine.lines > 0 && machine.reads == machine.lines](
                           std::string_view text) { report_log_line(node, text, is_about_reads, listener); };
  if (steps > 0) {
    machine.log->follow(false, on_line);
    if (machine.assertions.was_seen() || program.may_have_new_files())
      report_assertions(node, false, listener);
    machine.reads = 0;
    if (std::exchange(machine.lines, 0) == 0) listener.woke(node);
  }
  for (; line; line = program.standard().take_line()) {
    steps += 1 + line->size() / kBytesOfStep;
    if (machine.assertions.is_library_notice(*line)) continue;
    options_.has_network ? on_line(*line) : listener.wrote(node, *std::move(line));
  }
  if (!machine.runs) return steps;  // The listener has killed the program.
  if (const host::BusyLoop loop = program.take_busy_loop(); loop.calls > 0) {
    steps += loop.calls / kCallsOfStep;
    listener.looped(node, loop);
  }
  for (host::TraceLine& each : program.take_trace_lines()) {
    make_plain(each.text);
    listener.printed(node, each);
  }
  report_exit(node, hang, on_line, listener);
  return steps;
}

/// Notifies `listener` if the node's program has exited or hung, or if one of its other processes has
/// crashed. `hang` is empty unless the program hangs. `on_line` receives the last lines of the log.
void Cluster::report_exit(NodeId node, const std::string& hang,
                          const std::function<void(std::string_view)>& on_line, Listener& listener) {
  Machine& machine = all_[node];
  host::Node& program = *machine.program;
  const std::string rest(options_.has_network && program.standard().has_ended() ? program.standard().untaken()
                                                                                : "");
  std::vector<ProcessExit> ends = program.take_ends();
  const auto find_crash = [&](bool is_inside) {
    for (ProcessExit& end : ends) {
      if (end.output)
        for (std::vector<std::string>& lines : end.output->threads) std::ranges::for_each(lines, make_plain);
      end.is_panic = listener.is_panic(node, end, is_inside);
    }
    return std::ranges::find_if(ends, &ProcessExit::is_crash);
  };
  std::optional<ProcessExit> exit =
      hang.empty() ? program.ending() : ProcessExit{ProcessExit::Cause::hang, hang};
  if (!exit) {
    if (const auto crash = find_crash(true); crash != ends.end()) {
      crash->stack = program.take_stack(false);
      listener.crashed_inside(node, *crash);
    }
    return;
  }
  const std::vector<Frame> stack = program.take_stack(!hang.empty());
  if (!rest.empty()) on_line(rest);
  kill(node, false);
  machine.log->follow(true, on_line);
  report_assertions(node, true, listener);
  if (const auto crash = find_crash(false); crash != ends.end() && !exit->is_crash()) {
    exit = *crash;  // Report the child's crash, since a wrapper script only passes on an exit status.
  } else {
    for (const ProcessExit& end : ends) {
      if (end.words == exit->words) exit->output = end.output;
      exit->is_deliberate |= end.is_deliberate;
    }
    exit->is_panic = listener.is_panic(node, *exit, false);
  }
  exit->stack = stack;
  machine.log->remark(now(), fmt::format("(the server {})", exit->words));
  listener.ended(node, *exit);
}

std::uint64_t Cluster::run(Listener& listener) {
  host::check_open_files();
  std::uint64_t steps = 0;
  for (NodeId node = 0; node < all_.size(); ++node)
    if (is_virtual() ? next(node) <= virtual_now_ : runs(node)) steps += run(node, listener);
  return steps;
}

Stacks Cluster::dump_stacks(NodeId node) try {
  Stacks stacks = program(node).dump_stacks(clock_of(node));
  log(node).remark(now(), "(the server has fallen silent, so Hearsay takes its stacks)");
  for (const std::string& line : stacks.lines) log(node).remark(now(), line);
  return stacks;
} catch (const std::runtime_error&) {  // `host::NotVirtual` or `host::Abandoned`.
  return {};
}

bool Cluster::ends_within_a_line(NodeId node) const {
  return options_.has_network && runs(node) && program(node).standard().is_cut_by_buffer();
}

void Cluster::flush_logs(Listener& listener) {
  for (NodeId node = 0; node < all_.size(); ++node) {
    log(node).follow(true, [&](std::string_view line) { report_log_line(node, line, false, listener); });
    report_assertions(node, true, listener);
  }
}

void Cluster::check_space() const {
  if (const std::optional<std::string> why = host::why_no_space(directory_.path()))
    throw CannotRun(fmt::format(
        "the temporary folder {} has no room for the files of nodes: {}; TMPDIR names another one",
        std::filesystem::path(directory_.path()).parent_path().string(), *why));
}

void Cluster::check_logs() const {
  if (programs_.logs.empty()) return;
  std::optional<std::string> why = host::why_no_space(programs_.logs);
  for (const Machine& machine : all_)
    if (!machine.log->flush() && !why) why = "a write failed";
  if (why)
    throw CannotRun(fmt::format("{}: the logs cannot be written: {}; change \"logs\" in [nodes]",
                                printable(programs_.logs), *why));
}

Duration Cluster::work() const {
  Duration sum = 0;
  for (const Machine& machine : all_) sum += machine.program ? machine.program->work() : 0;
  return sum;
}

void Cluster::stop(Duration within) {
  Listener nobody;
  stop(within, nobody);
}

/// What programs do while they shut down changes no result. So if one of them hangs, all are simply killed.
void Cluster::stop(Duration within, Listener& listener) try {
  for (NodeId node = 0; within > 0 && node < all_.size(); ++node) {
    if (all_[node].starts != kNever) kill(node, false);
    if (runs(node)) options_.has_network ? program(node).terminate() : program(node).standard().close();
  }
  for (const Tick end = now() + within; now() < end && std::ranges::any_of(all_, &Machine::runs);) {
    wait(end);
    for (host::net::Stack* stack : stacks()) {
      stack->run(now());
      stack->take_packets();
    }
    run(listener);
  }
} catch (const std::runtime_error&) {  // `host::NotVirtual` or `host::Abandoned`.
  for (NodeId node = 0; node < all_.size(); ++node) kill(node, false);
}

}  // namespace hearsay::harness
