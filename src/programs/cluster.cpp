#include "programs/cluster.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "host/errors.hpp"
#include "host/limits.hpp"

namespace hearsay::programs {
namespace {

std::vector<std::string> names_of_machines(NodeId count) {
  std::vector<std::string> names(count);
  for (NodeId node = 0; node < count; ++node) names[node] = scenario::name_of_node(node);
  return names;
}

}  // namespace

Cluster::Cluster(scenario::Programs programs, NodeId nodes, Options options)
    : programs_(std::move(programs)),
      nodes_(nodes),
      options_(std::move(options)),
      faults_(nodes),
      directory_(names_of_machines(options_.shares_machine ? 1 : nodes)) {
  const bool keeps_logs = !programs_.logs.empty();
  std::error_code error;
  if (keeps_logs) std::filesystem::create_directories(programs_.logs, error);
  for (std::size_t machine = 0; machine < directory_.size(); ++machine) {
    const std::string& name = directory_.name(machine);
    const std::string log = fmt::format("{}/{}.log", keeps_logs ? programs_.logs : folder_.path(), name);
    if (keeps_logs && !options_.has_network) std::filesystem::remove(log, error);
    all_.push_back(
        {.stack = options_.has_network
                      ? std::make_unique<host::net::Stack>(machine, directory_, options_.shares_machine)
                      : nullptr,
         .log = std::make_unique<Log>(options_.has_network ? Log::Files{.timed = keeps_logs ? log : ""}
                                                           : Log::Files{.source = log}),
         .folder = fmt::format("{}/{}", folder_.path(), name),
         .command = programs_.command});
  }
}

std::vector<host::net::Stack*> Cluster::stacks() const {
  std::vector<host::net::Stack*> stacks;
  for (const Machine& machine : all_)
    if (machine.stack) stacks.push_back(machine.stack.get());
  return stacks;
}

std::vector<host::Node*> Cluster::programs() const {
  std::vector<host::Node*> programs;
  programs.reserve(all_.size());
  for (const Machine& machine : all_) programs.push_back(machine.runs ? machine.program.get() : nullptr);
  return programs;
}

scenario::Filling Cluster::filling(NodeId node, const Details& details) const {
  return {.values = programs_.values,
          .server = programs_.server ? &*programs_.server : nullptr,
          .nodes = nodes_,
          .node = node,
          .dir = of(node).folder,
          .version = details.version,
          .address =
              [this](NodeId each) {
                return (options_.shares_machine ? host::net::Address::localhost() : directory_.address(each))
                    .ip_text();
              },
          .has_joined =
              [this, node](NodeId each) { return each == node || has_joined(each) || of(each).is_listed; },
          .first = details.first.value_or(first()),
          .target = details.target};
}

void Cluster::set_late(NodeId node, bool is_listed) {
  of(node).is_late = true;
  of(node).is_listed = is_listed;
}

NodeId Cluster::first() const {
  return static_cast<NodeId>(std::ranges::find(all_, false, &Machine::is_late) - all_.begin());
}

// ---- Programs start and end.

/// The random numbers of a program are part of what a seed means: baselines pair their runs by it.
host::Setup Cluster::setup_of(NodeId node, std::string_view line, const Details& details,
                              bool is_client) const {
  constexpr std::uint32_t kOneIn = 4;  // of so many nodes, one has its writes trapped. The seed chooses which
  const Machine& machine = of(node);
  const scenario::Filling with = filling(node, details);
  host::Setup setup = {
      .command = {scenario::filled_command(line, with), programs_.folder, options_.environment},
      .folder = machine.folder,
      .log = machine.log->source(),
      .is_abandoned = options_.is_abandoned,
      .traps_writes = options_.traps_all_writes,
      .network = machine.stack.get(),
      .is_client = is_client,
      .has_debugger = !is_client && programs_.stop.has_value(),
      .traps_files = options_.traps_files || options_.may_lose_power,
      .disk = machine.disk.get(),
      .clock_step = machine.clock_step};
  for (const std::string& variable : programs_.environment)
    setup.command.environment.push_back(scenario::filled(variable, with));
  if (!options_.randomness) return setup;
  const Key own = options_.randomness->with(first_of(node));
  setup.randomness = options_.has_network ? own.with(machine.started) : own;
  if (options_.has_network) return setup;
  setup.life = machine.started;
  setup.traps_writes |= options_.randomness->block(node, 0, 0, 0)[0] % kOneIn == 0;
  return setup;
}

void Cluster::start(NodeId node, Duration after) {
  if (runs(node)) return;
  Machine& machine = of(node);
  std::error_code error;
  std::filesystem::create_directories(machine.folder, error);
  if (error)
    throw CannotRun(
        fmt::format("{}: the folder of node {} cannot be made: {}", machine.folder, node, error.message()));
  for (const auto& [name, text] : options_.files) {
    std::ofstream file(machine.folder + '/' + name, std::ios::binary);
    if (!(file << scenario::filled(text, filling(node, {})) << std::flush))
      throw CannotRun(fmt::format("the file {} of node {} cannot be written", quote(name), node));
  }
  if (options_.may_lose_power && is_virtual() && !machine.disk)
    machine.disk = std::make_unique<host::Disk>(machine.folder);
  for (const auto& [name, text] : options_.files)
    if (machine.disk) machine.disk->sync(machine.folder + '/' + name);
  if (machine.stack) machine.stack->set_power(true);
  machine.program = std::make_unique<host::Node>(setup_of(node, machine.command, {}, false));
  machine.runs = true;
  ++machine.started;
  if (is_virtual()) {
    machine.starts = now() + after;
    return;
  }
  machine.program->start();
  if (faults_.is_paused(node)) machine.program->pause();
}

void Cluster::kill(NodeId node, bool wipe) {
  Machine& machine = of(node);
  if (machine.program) machine.program->kill();
  machine.runs = false;
  machine.starts = kNever;
  if (!wipe) return;
  std::error_code error;
  std::filesystem::remove_all(machine.folder, error);
  machine.disk.reset();
}

std::string Cluster::power_off(NodeId node) {
  Machine& machine = of(node);
  if (machine.stack) machine.stack->set_power(false);
  kill(node, false);
  if (machine.stack) machine.stack->forget_connections();
  return machine.disk ? machine.disk->lose_power() : "";
}

std::string Cluster::doubt_of_disk(NodeId node) const {
  return of(node).disk  ? of(node).disk->doubt()
         : is_virtual() ? ""
                        : "it runs in real time, where Hearsay sees no syncs";
}

void Cluster::move(NodeId node) {
  stack(node).forget_connections();
  directory_.move(node);
}

/// Clocks stay between 1970 and the years that their nanoseconds can count.
void Cluster::step_clock(NodeId node, Duration step) {
  constexpr Duration kMost = kHour * 24 * 365 * 50;
  Machine& machine = of(node);
  step = std::clamp(machine.clock_step + step, -kMost, kMost) - machine.clock_step;
  machine.clock_step += step;
  if (machine.runs) machine.program->step_clock(step);
}

std::unique_ptr<host::Node> Cluster::command(NodeId node, std::string_view line, const Details& details) {
  auto program = std::make_unique<host::Node>(setup_of(node, line, details, true));
  ++of(node).started;
  program->standard().close();
  program->start(clock_of(node));
  return program;
}

void Cluster::pause(NodeId node) {
  if (!faults_.is_paused(node) && !is_virtual()) program(node).pause();
  faults_.pause(node);
}

void Cluster::resume(NodeId node) {
  faults_.resume(node);
  if (!faults_.is_paused(node) && !is_virtual()) program(node).resume();
}

void Cluster::send(NodeId node, std::string_view line, bool is_read) {
  Machine& machine = of(node);
  ++machine.lines;
  machine.reads += is_read ? 1 : 0;
  if (machine.runs) machine.program->standard().give(std::string(line) + '\n');
}

// ---- Time passes.

Tick Cluster::now() const {
  if (is_virtual()) return virtual_now_;
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - made_)
      .count();
}

void Cluster::begin() {
  began_ = now();
  for (const Machine& machine : all_) machine.log->begin(began_);
}

Tick Cluster::clock_of(NodeId node) const { return std::llround(faults_.local_time(first_of(node), now())); }

Tick Cluster::next(NodeId node, const host::Node& program) const {
  const Tick by_its_clock = program.next();
  return by_its_clock == kNever ? kNever : faults_.when(first_of(node), static_cast<double>(by_its_clock));
}

Tick Cluster::next(NodeId node) const {
  const Machine& machine = all_[node];
  if (!machine.runs || (!faults_.all_attend() && faults_.is_paused(node))) return kNever;
  return machine.starts != kNever ? machine.starts : next(node, *machine.program);
}

/// Without latency, programs that keep answering each other, or asking a service, would stop the clock.
void Cluster::wait(Tick until) {
  if (!is_virtual()) return wait_for_files(std::clamp<Duration>(until - now(), 0, 100 * kMillisecond));
  constexpr int kMostAtOnce = 1'000;
  constexpr Duration kToAnswer = 50;
  for (NodeId node = 0; node < all_.size(); ++node) until = std::min(until, next(node));
  at_once_ = until > virtual_now_ ? 0 : at_once_ + 1;
  virtual_now_ = std::max(until, virtual_now_ + (at_once_ > kMostAtOnce ? kToAnswer : 0));
}

/// Waits for programs that wrote something, or whose input has room again.
void Cluster::wait_for_files(Duration most) const {
  std::vector<pollfd> files;
  for (const Machine& machine : all_) {
    if (!machine.runs) continue;
    files.push_back({machine.program->standard().output(), POLLIN, 0});
    files.push_back({machine.program->standard().input(), POLLOUT, 0});
  }
  const timespec time = {most / kSecond, static_cast<long>(most % kSecond * 1000)};
  ppoll(files.data(), files.size(), &time, nullptr);
}

// ---- Programs work.

/// A program sees only its own clock. If that is skewed, rounding must not wake it just before it is due.
void Cluster::let_work(NodeId node, host::Node& program) const {
  program.run(is_virtual() ? std::max(clock_of(node), program.next()) : clock_of(node));
}

/// Returns what a program did that hangs; else nothing.
std::string Cluster::let_work(NodeId node) try {
  if (std::exchange(all_[node].starts, kNever) != kNever)
    program(node).start(clock_of(node));
  else
    let_work(node, program(node));
  return "";
} catch (const host::OutOfMemory& why) {
  throw CannotRun(fmt::format("node {} {}", node, why.what()));
} catch (const host::NotVirtual& why) {
  if (const auto* hang = dynamic_cast<const host::NeverPauses*>(&why); hang != nullptr && options_.may_hang)
    return hang->deed();
  throw host::NotVirtual(fmt::format("node {} cannot have virtual time, since {}", node, why.what()));
}

void Cluster::tell_log(NodeId node, std::string_view line, bool is_about_reads, Listener& listener) const {
  if (line.ends_with('\r')) line.remove_suffix(1);
  log(node).add(now(), line);
  listener.logged(node, line, is_about_reads);
}

std::uint64_t Cluster::run(NodeId node, Listener& listener) {
  constexpr std::size_t kBytesOfStep = 1'000;
  Machine& machine = all_[node];
  host::Node& program = *machine.program;
  const std::string hang = let_work(node);
  std::optional<std::string> line = program.standard().take_line();
  std::uint64_t steps = is_virtual() || line ? 1 : 0;
  const auto tell = [&, is_about_reads = machine.lines > 0 && machine.reads == machine.lines](
                        std::string_view text) { tell_log(node, text, is_about_reads, listener); };
  if (steps > 0) {
    machine.log->follow(false, tell);
    machine.reads = 0;
    if (std::exchange(machine.lines, 0) == 0) listener.woke(node);
  }
  for (; line; line = program.standard().take_line()) {
    steps += 1 + line->size() / kBytesOfStep;
    options_.has_network ? tell(*line) : listener.wrote(node, *std::move(line));
  }
  if (!machine.runs) return steps;  // the listener has killed it
  const std::string rest(options_.has_network && program.standard().has_ended() ? program.standard().untaken()
                                                                                : "");
  const std::string how = hang.empty() ? program.ending() : hang;
  if (how.empty()) return steps;
  if (!rest.empty()) tell(rest);
  kill(node, false);
  machine.log->follow(true, tell);
  machine.log->remark(now(), fmt::format("(the server {})", how));
  listener.ended(node, how, !hang.empty());
  return steps;
}

std::uint64_t Cluster::run(Listener& listener) {
  std::uint64_t steps = 0;
  for (NodeId node = 0; node < all_.size(); ++node)
    if (is_virtual() ? next(node) <= virtual_now_ : runs(node)) steps += run(node, listener);
  return steps;
}

void Cluster::flush_logs(Listener& listener) {
  for (NodeId node = 0; node < all_.size(); ++node)
    log(node).follow(true, [&](std::string_view line) { tell_log(node, line, false, listener); });
}

void Cluster::check_room() const {
  if (const std::string why = host::why_no_room(folder_.path()); !why.empty())
    throw CannotRun(fmt::format(
        "the temporary folder {} has no room for the files of nodes: {}; TMPDIR names another one",
        std::filesystem::path(folder_.path()).parent_path().string(), why));
}

void Cluster::check_logs() const {
  if (programs_.logs.empty()) return;
  std::string why = host::why_no_room(programs_.logs);
  for (const Machine& machine : all_)
    if (!machine.log->flush() && why.empty()) why = "a write failed";
  if (!why.empty())
    throw CannotRun(fmt::format("{}: the logs cannot be written: {}; change \"logs\" in [nodes]",
                                printable(programs_.logs), why));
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

/// What the programs do now changes no result. So one that never pauses is killed.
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
} catch (const std::runtime_error&) {  // host::NotVirtual or host::Abandoned
  for (NodeId node = 0; node < all_.size(); ++node) kill(node, false);
}

}  // namespace hearsay::programs
