#include "harness/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "base/inherited_variables.hpp"
#include "base/text.hpp"
#include "checks/traces/printed.hpp"
#include "harness/coverage.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::harness {
namespace {

host::net::Directory address_book_of(const scenario::ProgramConfig& programs, NodeId machines) {
  std::vector<std::string> hosts(machines);
  for (NodeId node = 0; node < machines; ++node) hosts[node] = scenario::hostname_of(programs, node);
  host::net::Directory address_book(std::move(hosts), programs.subnet);
  for (NodeId node = 0; node < machines; ++node)
    if (!scenario::has_containers(programs))
      address_book.add(scenario::name_of_node(node), {{node}});
    else if (const auto& container = scenario::server_of(programs, node).container;
             container && container->address)
      address_book.fix_address(node, *container->address);
  for (const auto& [name, nodes] : programs.names) {
    host::net::Directory::Entry entry = {.machines = {}, .needs_program = true};
    for (NodeId node = 0; node < machines; ++node)
      if (scenario::selects(nodes, node)) entry.machines.push_back(node);
    address_book.add(name, std::move(entry));
  }
  return address_book;
}

const std::vector<std::string>& variables_of(const scenario::ProgramConfig& programs, NodeId node) {
  const scenario::Group* const group = scenario::group_of(programs, node);
  return group != nullptr ? group->environment : programs.environment;
}

/// Whether the system's temporary directory is one of which some node has its own private copy: it lies below
/// one of the node's `private_paths`, or the nodes are containers. The run's directory is visible in that
/// copy too, so it then gets a name that begins with a dot: a node's `rm -rf /tmp/*` must not delete it.
bool is_temporary_directory_private(const scenario::ProgramConfig& programs, NodeId nodes) {
  if (scenario::has_containers(programs)) return true;
  const std::filesystem::path directory = host::temporary_directory();
  for (NodeId node = 0; programs.server && node < nodes; ++node)
    if (host::NodeDirectory(directory / "run/node", scenario::server_of(programs, node).private_paths)
            .private_above(directory))
      return true;
  return false;
}

/// Removes the log file of an earlier run, since a node may have replaced it with a link to another file. A
/// device or a pipe stays, since writing to one damages no file.
void remove_old_log(const std::string& log) {
  std::error_code error;
  if (!std::filesystem::is_character_file(log, error) && !std::filesystem::is_fifo(log, error))
    std::filesystem::remove(log, error);
}

}  // namespace

Cluster::Cluster(scenario::ProgramConfig programs, NodeId nodes, Options options)
    : programs_(std::move(programs)),
      nodes_(nodes),
      options_(std::move(options)),
      directory_(options_.identity.empty()
                     ? host::TempDirectory()
                     : host::TempDirectory(options_.identity, options_.is_abandoned,
                                           is_temporary_directory_private(programs_, nodes))),
      faults_(nodes),
      address_book_(address_book_of(programs_, options_.shares_machine ? 1 : nodes)) {
  if (options_.randomness) name_server_.shuffle_by(options_.randomness->with("names"));
  const bool keeps_logs = !programs_.logs.empty();
  std::error_code error;
  if (keeps_logs) std::filesystem::create_directories(programs_.logs, error);
  std::string logs = keeps_logs ? std::filesystem::canonical(programs_.logs, error).string() : "";
  if (error) logs = programs_.logs;  // Opening a log file will report the error.
  for (std::size_t machine = 0; machine < address_book_.size(); ++machine) {
    const auto node = static_cast<NodeId>(machine);
    const std::string name = scenario::name_of_node(node);
    const std::string log = fmt::format("{}/{}.log", logs, name);
    if (keeps_logs) remove_old_log(log);
    all_.push_back({.stack = options_.has_network ? std::make_unique<host::net::Stack>(
                                                        machine, address_book_, options_.shares_machine)
                                                  : nullptr,
                    .log = std::make_unique<Log>(Log::Files{
                        options_.has_network ? "" : fmt::format("{}/{}.log", directory_.path(), name),
                        keeps_logs ? log : ""}),
                    .directory = fmt::format("{}/{}", directory_.path(), name),
                    .command = programs_.command,
                    .clock_step = date() - kUsualDate});
    if (options_.has_network) all_.back().stack->name_server = &name_server_;
    all_.back().boot = boot_of(node, host::kUpAtZero);
    all_.back().disk_faults = std::make_unique<host::DiskFaults>(disk_hits_);
    if (programs_.server && server(node).container)
      all_.back().container.emplace(server(node), address_book_.name(node));
    if (!is_one_host()) continue;
    all_.back().stack->share(host_);
    for (const auto protocol : {host::net::Protocol::tcp, host::net::Protocol::udp})
      host_.owners[{protocol, scenario::port_of_node(server(node), node)}] = machine;
  }
}

Tick Cluster::date() const { return programs_.date ? *programs_.date * kSecond : kUsualDate; }

host::Boot Cluster::boot_of(NodeId node, host::Nanos up_at_zero) const {
  if (!is_virtual()) return {};
  const RandomKey key = randomness().with("machines");
  return {key.block(node, 0, 0, 0), key.block(node, 1, of(node).incarnations, 0), up_at_zero};
}

std::optional<NodeId> Cluster::node_at(std::uint16_t port) const {
  for (const auto protocol : {host::net::Protocol::tcp, host::net::Protocol::udp})
    if (const auto owner = host_.owners.find({protocol, port}); owner != host_.owners.end())
      return static_cast<NodeId>(owner->second);
  return {};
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

scenario::PlaceholderValues Cluster::placeholders_of(NodeId node, const Details& details) const {
  const auto identity = [this](NodeId each) {
    return identities_.is_awaited(each) ? "" : identities_.last_of(each);
  };
  return {.values = scenario::values_of(programs_, node),
          .server = programs_.server ? &server(node) : nullptr,
          .nodes = nodes_,
          .node = node,
          .dir = [this](NodeId each) { return of(each).directory; },
          .version = details.version,
          .address =
              [this](NodeId each) {
                return (options_.shares_machine || is_one_host() ? host::net::Address::localhost()
                                                                 : address_book_.address(each))
                    .ip_text();
              },
          .has_joined =
              [this, node](NodeId each) { return each == node || has_joined(each) || of(each).is_listed; },
          .first = details.first.value_or(first()),
          .target = details.target,
          .key = details.key,
          .programs = &programs_,
          .is_founder = node == first() && of(node).incarnations <= 1,
          .identity = scenario::has_identities(programs_) ? std::function(identity) : nullptr};
}

std::optional<NodeId> Cluster::awaited_identity(NodeId node) const {
  if (!scenario::has_identities(programs_)) return {};
  scenario::PlaceholderValues with = placeholders_of(node, {});
  with.is_founder &= of(node).incarnations == 0;
  const scenario::Group* const group = scenario::group_of(programs_, node);
  std::string texts = group != nullptr ? group->directory : programs_.directory;
  for (const std::string& variable : variables_of(programs_, node)) texts += '\n' + variable;
  for (const auto& [name, text] : server(node).files) texts += '\n' + text;
  const std::optional<NodeId> of_command = scenario::unknown_identity_in(of(node).command, with, true);
  return of_command ? of_command : scenario::unknown_identity_in(texts, with, false);
}

void Cluster::set_late(NodeId node, bool is_listed) {
  of(node).is_late = true;
  of(node).is_listed = is_listed;
}

/// With containers, only cluster members qualify: node 0 may be a one-off job or a helper service, which no
/// node could join.
NodeId Cluster::first() const {
  for (NodeId node = 0; scenario::has_containers(programs_) && node < nodes_; ++node)
    if (!of(node).is_late && server(node).is_member) return node;
  return static_cast<NodeId>(std::ranges::find(all_, false, &Machine::is_late) - all_.begin());
}

// ---- Programs start and end.

/// Returns the environment variables that a node inherits from Hearsay. `scripts` is the node's command,
/// which may refer to variables. A container inherits only what `pass_env` names. Other nodes do not inherit
/// TMPDIR by default, since each has a private temporary directory.
std::vector<std::string> Cluster::inherited_by(NodeId node, std::string scripts) const {
  const std::vector<std::string>& passed = programs_.passed_variables;
  if (programs_.server)
    for (const auto& [name, text] : server(node).files) scripts += '\n' + text;
  std::vector<std::string> all = inherited_variables(scripts, passed);
  std::erase_if(all, [&](const std::string& each) {
    const std::string name = each.substr(0, each.find('='));
    return (of(node).container || name == "TMPDIR") && !std::ranges::contains(passed, name);
  });
  return all;
}

/// Returns the setup for the node's program, or for a client command if `is_client`. The derivation of the
/// random keys must stay stable: it is part of what a seed means, and baselines pair their runs by seed.
host::NodeSetup Cluster::setup_of(NodeId node, std::string_view line, const Details& details,
                                  bool is_client) {
  // Intercepting write system calls is expensive, so by default it is done for only one in `kOneIn` of the
  // nodes that speak Maelstrom's protocol. The seed chooses which.
  constexpr std::uint32_t kOneIn = 4;
  const Machine& machine = of(node);
  const scenario::PlaceholderValues with = placeholders_of(node, details);
  const scenario::Group* const group = scenario::group_of(programs_, node);
  host::NodeSetup setup = {
      .command = {scenario::filled_command(line, with),
                  programs_.in_checkout(
                      scenario::filled(group != nullptr ? group->directory : programs_.directory, with)),
                  options_.environment, !is_client, !machine.container},
      .directory = machine.directory,
      .log = machine.log->source(),
      .is_abandoned = options_.is_abandoned,
      .traps_writes = options_.traps_all_writes,
      .network = machine.stack.get(),
      .is_client = is_client,
      .has_debugger = !is_client && options_.plan.stop.has_value(),
      .traps_files = options_.traps_files || options_.may_lose_power,
      .disk = machine.disk.get(),
      .keeps_counters = !programs_.coverage.empty() && !machine.container,
      .boot = machine.boot,
      .clock_step = machine.clock_step,
      .hangs_after = options_.plan.bound_of_hang(node, programs_.hangs_after),
      .absent = programs_.absent,
      .stalls = is_client ? std::vector<Stall>() : machine.stalls,
      .begins_trace = options_.has_network && !is_client ? checks::begins_trace : nullptr,
      .calls = &calls_,
      .disk_faults = is_client ? nullptr : machine.disk_faults.get(),
      .is_exposed_writer = is_exposed(details)};
  if (machine.container) {
    setup.command.container = machine.container->settings();
    setup.command.environment.append_range(setup.command.container->environment);
    if (!is_client) setup.command.words = machine.container->words_for(setup.command.line);
  } else {
    // Python's bytecode cache would be wasted, since no later node sees this node's files.
    setup.command.environment.emplace_back("PYTHONDONTWRITEBYTECODE=1");
  }
  if (is_client)
    setup.find_server = [&machine] { return machine.program ? machine.program->machine() : nullptr; };
  std::ranges::move(inherited_by(node, setup.command.line), std::back_inserter(setup.command.environment));
  if (!programs_.coverage.empty())
    std::ranges::copy(variables_for_coverage(directory_.path(), node, machine.started),
                      std::back_inserter(setup.command.environment));
  for (const std::string& variable : variables_of(programs_, node))
    setup.command.environment.push_back(scenario::filled_variable(variable, with));
  if (!options_.randomness) return setup;
  const RandomKey own = options_.randomness->with(first_of(node));
  setup.randomness = options_.has_network ? own.with(machine.started) : own;
  if (options_.has_network) return setup;
  setup.incarnation = machine.started;
  setup.traps_writes |= options_.randomness->block(node, 0, 0, 0)[0] % kOneIn == 0;
  return setup;
}

/// Returns the first time from `wanted` on at which no other server starts. Real servers never start at
/// exactly the same instant, and many derive their identity from the clock.
Tick Cluster::unique_start_time(Tick wanted) const {
  constexpr Duration kApart = 100;
  while (options_.has_network && std::ranges::contains(all_, wanted, &Machine::starts)) wanted += kApart;
  return wanted;
}

void Cluster::start(NodeId node, Duration after) {
  if (runs(node)) return;
  Machine& machine = of(node);
  ++machine.incarnations;
  prepare_disk(node);
  if (!std::exchange(machine.has_power, true))
    machine.boot = boot_of(node, host::kBootDuration - clock_of(node) * 1000);
  if (machine.stack) machine.stack->set_power(true);
  // Docker gives a restarted container a new network namespace.
  if (machine.container) machine.stack->release_ports();
  machine.assertions.remove();
  machine.disk_faults->note_program_start();
  machine.program = std::make_unique<host::Node>(setup_of(node, machine.command, {}, false));
  machine.runs = true;
  if (programs_.server && server(node).identity) identities_.await(node);
  ++machine.started;
  if (is_virtual()) {
    machine.starts = unique_start_time(now() + after);
    return;
  }
  machine.program->start();
  if (faults_.is_paused(node)) machine.program->pause();
}

metrics::RunLog::Start Cluster::start_of(NodeId node) const {
  scenario::PlaceholderValues with = placeholders_of(node, {});
  with.dir = scenario::name_of_node;
  metrics::RunLog::Start start = {node};
  std::string options;  // The same variables as options of `docker run`.
  for (const std::string& variable : variables_of(programs_, node)) {
    const std::string word = shell_word(scenario::filled_variable(variable, with));
    start.command += word + ' ';
    options += " --env " + word;
  }
  start.command = (start.command.empty() ? "" : "env " + start.command) +
                  scenario::filled_command(of(node).command, with);
  if (const std::optional<Container>& container = of(node).container) {
    start.command = "docker run --hostname " + address_book_.name(node);
    const scenario::Container& written = server(node).container.value();
    for (const std::string& variable : written.environment) start.command += " --env " + shell_word(variable);
    start.command += options + " --entrypoint '' " + shell_word(images::image_named(written.image).name);
    for (const std::string& word : container->words_for(scenario::filled_command(of(node).command, with)))
      start.command += ' ' + shell_word(word);
  }
  if (programs_.server)
    for (const auto& [name, text] : server(node).files) start.files[name] = scenario::filled_file(text, with);
  return start;
}

void Cluster::kill(NodeId node, bool wipe) {
  Machine& machine = of(node);
  changed_files_.insert_range(changed_files_of(machine));
  machine.first_files.reset();
  if (machine.program) machine.program->kill();
  machine.runs = false;
  machine.starts = kNever;
  identities_.give_up(node);
  address_book_.set_running(first_of(node), false);
  if (!wipe || !machine.disk) return;
  record_surviving_files(machine);
  machine.disk->wipe();
}

void Cluster::collect_coverage() {
  if (programs_.coverage.empty()) return;
  stop(programs_.stop_within);
  collect_counters(directory_.path(), programs_.coverage);
}

void Cluster::move(NodeId node) {
  stack(node).forget_connections();
  address_book_.move(node);
}

/// The total offset is clamped, so that the clock stays after 1970 and within the range of 64-bit
/// nanoseconds.
void Cluster::step_clock(NodeId node, Duration step) {
  constexpr Duration kYears = kHour * 24 * 365 * 50;
  Machine& machine = of(node);
  step = std::clamp(machine.clock_step + step, -kYears, 3 * kYears) - machine.clock_step;
  machine.clock_step += step;
  if (machine.runs) machine.program->step_clock(step);
}

void Cluster::stall(NodeId node, const Stall& stall, bool begins) {
  Machine& machine = of(node);
  if (begins)
    machine.stalls.push_back(stall);
  else
    machine.stalls.erase(std::ranges::find(machine.stalls, stall));
  if (machine.runs) machine.program->set_stalls(machine.stalls);
}

std::unique_ptr<host::Node> Cluster::command(NodeId node, std::string_view line, const Details& details) {
  if (!of(node).disk) prepare_disk(node);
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

}  // namespace hearsay::harness
