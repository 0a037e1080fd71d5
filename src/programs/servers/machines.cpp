#include "programs/servers/machines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/text.hpp"
#include "programs/commands.hpp"
#include "programs/processes.hpp"

namespace hearsay::programs {

const scenario::Server& server_of(const scenario::Scenario& scenario) {
  HEARSAY_CHECK(scenario.programs.server, "the scenario describes a server");
  return *scenario.programs.server;
}

Machines::Machines(const scenario::Scenario& scenario, std::function<bool()> is_abandoned)
    : scenario_(scenario),
      server_(server_of(scenario)),
      is_abandoned_(std::move(is_abandoned)),
      randomness_(scenario.seed, "programs"),
      faults_(nodes()),
      directory_([this] {
        std::vector<std::string> names(server_.one_process ? 1 : nodes());
        for (NodeId node = 0; node < names.size(); ++node) names[node] = scenario::name_of_node(node);
        return names;
      }()) {
  const std::string& logs = scenario.programs.logs;
  std::error_code error;
  if (!logs.empty()) std::filesystem::create_directories(logs, error);
  while (all_.size() < directory_.size()) {
    const std::string& name = directory_.name(all_.size());
    all_.push_back(
        {.stack = std::make_unique<host::net::Stack>(all_.size(), directory_, server_.one_process),
         .log = std::make_unique<ServerLog>(logs.empty() ? "" : fmt::format("{}/{}.log", logs, name)),
         .folder = fmt::format("{}/{}", folder_.path(), name)});
  }
}

void Machines::begin() {
  began_ = now_;
  has_begun_ = true;
  for (const Machine& machine : all_) machine.log->begin(now_);
}

std::vector<host::net::Stack*> Machines::stacks() const {
  std::vector<host::net::Stack*> stacks;
  stacks.reserve(all_.size());
  for (const Machine& machine : all_) stacks.push_back(machine.stack.get());
  return stacks;
}

std::vector<host::Node*> Machines::programs() const {
  std::vector<host::Node*> programs;
  programs.reserve(all_.size());
  for (const Machine& machine : all_) programs.push_back(machine.program.get());
  return programs;
}

scenario::Filling Machines::filling(NodeId node, Version version) const {
  return {
      scenario_.programs.values, &server_, nodes(), node, of(node).folder, version, [this](NodeId each) {
        return (server_.one_process ? host::net::Address::localhost() : directory_.address(each)).ip_text();
      }};
}

// ---- Programs start and end.

/// A proxy of the real machine cannot be reached from here. Python buffers output that goes to a pipe.
host::Setup Machines::setup_of(NodeId node, std::string_view line, Version version, bool is_client) {
  const scenario::Filling with = filling(node, version);
  host::Command command = {scenario::filled_command(line, with),
                           scenario_.programs.folder,
                           {"no_proxy=*", "NO_PROXY=*", "PYTHONUNBUFFERED=1"}};
  for (const std::string& variable : scenario_.programs.environment)
    command.environment.push_back(scenario::filled(variable, with));
  return {.command = std::move(command),
          .folder = of(node).folder,
          .log = "",
          .randomness = randomness_.with(first_of(node)).with(of(node).started++),
          .is_abandoned = is_abandoned_,
          .traps_writes = false,
          .network = of(node).stack.get(),
          .is_client = is_client,
          .has_debugger = !is_client && scenario_.programs.stop.has_value()};
}

void Machines::start(NodeId node, Duration after) {
  if (runs(node)) return;
  Machine& machine = of(node);
  std::error_code error;
  std::filesystem::create_directories(machine.folder, error);
  for (const auto& [name, text] : server_.files) {
    std::ofstream file(machine.folder + '/' + name, std::ios::binary);
    if (!(file << scenario::filled(text, filling(node)) << std::flush))
      throw CannotRun(fmt::format("the file {} of node {} cannot be written", quote(name), node));
  }
  machine.program =
      std::make_unique<host::Node>(setup_of(node, next_command(scenario_, node, machine.command), 0, false));
  machine.starts = now_ + after;
}

void Machines::kill(NodeId node, bool wipe) {
  Machine& machine = of(node);
  machine.program.reset();
  machine.starts = kNever;
  std::error_code error;
  if (wipe) std::filesystem::remove_all(machine.folder, error);
}

bool Machines::listens(NodeId node) const {
  const std::uint16_t port = scenario::port_of_node(server_, node);
  return stack(node).listener_at(port) ||
         std::ranges::count(stack(node).ports(host::net::Protocol::udp), port) > 0;
}

std::unique_ptr<host::Node> Machines::command(NodeId node, std::string_view line, Version version) {
  auto program = std::make_unique<host::Node>(setup_of(node, line, version, true));
  program->standard().close();
  program->start(clock_of(node));
  return program;
}

// ---- Time passes.

Tick Machines::clock_of(NodeId node) const { return std::llround(faults_.local_time(first_of(node), now_)); }

Tick Machines::next(NodeId node, const host::Node& program) const {
  const Tick by_its_clock = program.next();
  return by_its_clock == kNever ? kNever : faults_.when(first_of(node), static_cast<double>(by_its_clock));
}

Tick Machines::next(NodeId node) const {
  const Machine& machine = all_[node];
  if (!machine.program || (!faults_.all_attend() && faults_.is_paused(node))) return kNever;
  return machine.starts != kNever ? machine.starts : next(node, *machine.program);
}

/// Without latency, programs that keep answering each other would stop the clock.
void Machines::wait(Tick until) {
  constexpr int kMostAtOnce = 1'000;
  constexpr Duration kToAnswer = 50;
  for (NodeId node = 0; node < all_.size(); ++node) until = std::min(until, next(node));
  at_once_ = until > now_ ? 0 : at_once_ + 1;
  now_ = std::max(until, now_ + (at_once_ > kMostAtOnce ? kToAnswer : 0));
}

// ---- Programs work.

/// With a skewed clock, rounding must not wake the program just before it is due.
void Machines::let_work(NodeId node, host::Node& program) const {
  program.run(std::max(clock_of(node), program.next()));
}

/// Returns Processes::kHangs if the server hangs, else "".
std::string Machines::run_server(NodeId node) {
  host::Node& program = *all_[node].program;
  try {
    if (std::exchange(all_[node].starts, kNever) != kNever)
      program.start(clock_of(node));
    else
      let_work(node, program);
  } catch (const host::NeverPauses&) {
    return std::string(Processes::kHangs);
  } catch (const host::NotVirtual& why) {
    throw host::NotVirtual(fmt::format("node {} cannot have virtual time, since {}", node, why.what()));
  }
  return "";
}

std::uint64_t Machines::run(const Heard& heard, const Ended& ended) {
  std::uint64_t steps = 0;
  for (NodeId first = 0; first < all_.size(); ++first) {
    if (next(first) > now_) continue;
    const NodeId end = server_.one_process ? nodes() : first + 1;
    const auto hear = [&](std::string_view line) {
      if (line.ends_with('\r')) line.remove_suffix(1);
      all_[first].log->add(now_, line);
      for (NodeId node = first; node < end; ++node) heard(node, line);
      ++steps;
    };
    host::Node& program = *all_[first].program;
    std::string how = run_server(first);
    ++steps;
    while (const std::optional<std::string> line = program.standard().take_line()) hear(*line);
    const std::string rest(program.standard().has_ended() ? program.standard().untaken() : "");
    if (how.empty()) how = program.ending();
    if (how.empty()) continue;
    if (!rest.empty()) hear(rest);
    all_[first].log->remark(now_, fmt::format("(the server {})", how));
    kill(first, false);
    for (NodeId node = first; node < end; ++node) ended(node, how);
  }
  return steps;
}

void Machines::stop(Duration within, const Heard& heard) {
  if (within == 0) return;
  for (NodeId node = 0; node < all_.size(); ++node) {
    if (all_[node].starts != kNever) kill(node, false);
    if (runs(node)) all_[node].program->terminate();
  }
  const auto is_running = [](const Machine& machine) { return machine.program != nullptr; };
  try {
    for (const Tick end = now_ + within; now_ < end && std::ranges::any_of(all_, is_running);) {
      wait(end);
      for (const Machine& machine : all_) {
        machine.stack->run(now_);
        machine.stack->take_packets();
      }
      run(heard, [](NodeId, const std::string&) {});
    }
  } catch (const std::runtime_error&) {  // host::NotVirtual or host::Abandoned: the result stands
    for (NodeId node = 0; node < all_.size(); ++node) kill(node, false);
  }
}

}  // namespace hearsay::programs
