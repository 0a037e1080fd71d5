#include "programs/processes.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "host/last_words.hpp"
#include "programs/time_modes.hpp"
#include "scenario/placeholders.hpp"
#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace fs = std::filesystem;

Processes::Processes(const scenario::Programs& programs, NodeId count, const std::optional<Key>& randomness,
                     const std::function<bool()>& is_abandoned, bool may_kill_busy)
    : programs_(programs), is_virtual_(randomness.has_value()), faults_(count) {
  constexpr std::uint32_t kOneIn = 4;  // of so many nodes, one has its writes trapped. The seed chooses which
  const std::string logs = programs.logs.empty() ? folder_.path() : programs.logs;
  std::error_code error;
  if (!programs.logs.empty()) fs::create_directories(logs, error);
  host::Command command = {scenario::filled_command(programs.command, {programs.values}), programs.folder};
  for (const std::string& variable : programs.environment)
    command.environment.push_back(scenario::filled(variable, {programs.values}));
  for (NodeId node = 0; node < count; ++node) {
    const host::Setup setup = {
        .command = command,
        .folder = fmt::format("{}/{}", folder_.path(), workload::name_of(node)),
        .log = fmt::format("{}/{}.log", logs, workload::name_of(node)),
        .randomness = randomness ? std::optional(randomness->with(node)) : std::nullopt,
        .is_abandoned = is_abandoned,
        .traps_writes = may_kill_busy || (randomness && randomness->block(node, 0, 0, 0)[0] % kOneIn == 0),
        .has_debugger = programs.stop.has_value()};
    fs::create_directory(setup.folder, error);
    if (!programs.logs.empty()) fs::remove(setup.log, error);
    all_.push_back(
        {.program = std::make_unique<host::Node>(setup), .folder = setup.folder, .log = setup.log});
  }
}

Tick Processes::now() const {
  if (is_virtual_) return virtual_now_;
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - made_)
      .count();
}

std::vector<NodeId> Processes::all_up() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < count(); ++node)
    if (is_up(node)) nodes.push_back(node);
  return nodes;
}

void Processes::start(NodeId node, Duration after) {
  all_[node].state = State::starting;
  if (is_virtual_) {
    all_[node].starts = now() + after;
    return;
  }
  all_[node].program->start();
  if (faults_.is_paused(node)) all_[node].program->pause();
}

void Processes::set_command(NodeId node, std::string_view command) {
  all_[node].program->set_command(scenario::filled_command(command, {programs_.values}));
}

void Processes::kill(NodeId node, bool wipe) {
  all_[node].program->kill();
  all_[node].state = State::down;
  all_[node].starts = kNever;
  if (!wipe) return;
  std::error_code error;
  fs::remove_all(all_[node].folder, error);
  fs::create_directories(all_[node].folder, error);
}

void Processes::pause(NodeId node) {
  if (!faults_.is_paused(node) && !is_virtual_) all_[node].program->pause();
  faults_.pause(node);
}

void Processes::resume(NodeId node) {
  faults_.resume(node);
  if (!faults_.is_paused(node) && !is_virtual_) all_[node].program->resume();
}

void Processes::send(NodeId node, std::string_view line) {
  ++all_[node].lines;
  if (!is_down(node)) all_[node].program->standard().give(std::string(line) + '\n');
}

// ---- Time passes.

/// When the node next has something to do. kNever for a paused node.
Tick Processes::next(NodeId node) const {
  const Node& own = all_[node];
  if (!faults_.all_attend() && faults_.is_paused(node)) return kNever;
  if (own.starts != kNever) return own.starts;
  const Tick by_its_clock = own.program->next();
  return by_its_clock == kNever ? kNever : faults_.when(node, static_cast<double>(by_its_clock));
}

void Processes::wait(Duration most) {
  if (!is_virtual_) return wait_for_files(std::min(most, 100 * kMillisecond));
  Tick soonest = virtual_now_ + most;
  for (NodeId node = 0; node < count(); ++node) soonest = std::min(soonest, next(node));
  // Without latency, services answer at once. A node that keeps asking them waits for something, so time must
  // advance for it.
  constexpr int kMostAtOnce = 200;
  constexpr Duration kToAsk = 50;
  at_once_ = soonest > virtual_now_ ? 0 : at_once_ + 1;
  virtual_now_ = std::max(soonest, virtual_now_ + (at_once_ > kMostAtOnce ? kToAsk : 0));
}

/// Waits for nodes that wrote something, or whose input has room again.
void Processes::wait_for_files(Duration most) const {
  std::vector<pollfd> files;
  for (const Node& node : all_) {
    files.push_back({node.program->standard().output(), POLLIN, 0});
    files.push_back({node.program->standard().input(), POLLOUT, 0});
  }
  const timespec time = {most / kSecond, static_cast<long>(most % kSecond * 1000)};
  ppoll(files.data(), files.size(), &time, nullptr);
}

// ---- Nodes work.

void Processes::run(const Heard& heard, const Ended& ended, const Worked& worked) {
  for (NodeId node = 0; node < count(); ++node) {
    if (is_virtual_ ? next(node) > virtual_now_ : !all_[node].program->runs()) continue;
    try {
      run_node(node, heard, ended, worked);
    } catch (const host::NotVirtual& why) {
      throw host::NotVirtual(fmt::format("node {} cannot have virtual time, since {}", node, why.what()));
    }
  }
}

void Processes::run_node(NodeId node, const Heard& heard, const Ended& ended, const Worked& worked) {
  host::Node& program = *all_[node].program;
  const bool hangs = !let_work(node);
  std::optional<std::string> line = program.standard().take_line();
  if (worked && (is_virtual_ || line)) worked(node, std::exchange(all_[node].lines, 0));
  for (; line; line = program.standard().take_line()) heard(node, *std::move(line));
  if (!program.runs()) return;  // `heard` has killed it
  const std::string how = hangs ? std::string(kHangs) : program.ending();
  if (how.empty()) return;
  ended(node, how);
  kill(node, false);
}

/// Returns false if the program hangs. It sees only its own clock, which may be skewed.
bool Processes::let_work(NodeId node) {
  host::Node& program = *all_[node].program;
  const Tick clock = std::llround(faults_.local_time(node, now()));
  try {
    if (std::exchange(all_[node].starts, kNever) != kNever)
      program.start(clock);
    else
      program.run(is_virtual_ ? std::max(clock, program.next()) : clock);  // never just before it is due
  } catch (const host::NeverPauses&) {
    if (!time_modes().is_virtual(programs_)) throw;
    return false;
  }
  return true;
}

Duration Processes::work() const {
  Duration sum = 0;
  for (const Node& node : all_) sum += node.program->work();
  return sum;
}

/// What the nodes do now changes no result. So one that never pauses is killed.
void Processes::finish(Duration within) {
  for (const Node& node : all_) node.program->standard().close();
  const auto runs = [](const Node& node) { return node.program->runs(); };
  for (const Tick end = now() + within; now() < end && std::ranges::any_of(all_, runs);) try {
      wait(end - now());
      run([](NodeId, const std::string&) {}, [](NodeId, const std::string&) {});
    } catch (const std::runtime_error&) {  // host::NotVirtual or host::Abandoned
      for (const Node& node : all_) node.program->kill();
    }
}

std::vector<std::string> Processes::end_of_log(NodeId node) const {
  constexpr std::streamoff kMostRead = 1 << 20;
  std::ifstream file(log(node), std::ios::ate);
  file.seekg(std::max<std::streamoff>(file.tellg() - kMostRead, 0));
  return host::end_of(file);
}

std::string Processes::last_words(NodeId node, std::string_view whose) const {
  const std::string words = all_[node].program->last_words();
  return words.empty() ? "" : fmt::format("; {} log ends: {}", whose, workload::shown(words));
}

}  // namespace hearsay::programs
