#include "cli/try/probe_program.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/heartbeat.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/print.hpp"
#include "cli/try/described.hpp"
#include "cli/try/old_description.hpp"
#include "harness/maelstrom/probe.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"
#include "workload/kinds.hpp"

namespace hearsay::cli {

std::vector<CLI::Option*> ProgramOptions::add_to(CLI::App& command) {
  constexpr NodeId kMaxNodes = 100;
  const std::vector<std::string> names = workload::maelstrom_names();
  return {command
              .add_option("--workload", workload,
                          fmt::format("What the program solves: {}; default: Hearsay asks it",
                                      fmt::join(names, ", ")))
              ->type_name("NAME")
              ->transform(CLI::IsMember(names, CLI::ignore_case).description("")),
          command
              .add_option("--nodes", nodes,
                          "Always this many nodes; default: cluster.nodes, or else 5, and 2 to 25 in the "
                          "search, or 3 to 9 servers")
              ->type_name("N")
              ->check(CLI::Range(NodeId{1}, kMaxNodes).description("")),
          command
              .add_option("--from", from,
                          "The old release of the program: test clusters of both, and rolling upgrades")
              ->type_name("OLD"),
          add_repeatable(command, "--set", set,
                         "Change a key of the description, such as nodes.values.timeout=500")
              ->type_name("KEY=VALUE")};
}

std::string ProgramOptions::options() const {
  std::string settings;
  for (const std::string& setting : set) settings += " --set " + shell_word(setting);
  return settings + (workload.empty() ? "" : " --workload " + workload) +
         (nodes ? fmt::format(" --nodes {}", *nodes) : "") +
         (from.empty() ? "" : " --from " + shell_word(from));
}

std::vector<std::string> ProgramOptions::shared_paths() const {
  std::vector<std::string> settings = set;
  std::erase_if(settings, [](const std::string& each) { return !trimmed(each).starts_with("nodes.shared"); });
  if (settings.empty()) return {};
  return runner::load_text("cluster.nodes = 2\nnodes.command = 'true'\n", "--set", settings).programs.shared;
}

UnknownServer::UnknownServer(const std::string& command, drafting::InitialProbe its_ports)
    : CannotRun(why_undescribed(command, its_ports)), ports(std::move(its_ports)) {}

drafting::InitialProbe refuse_server(const std::string& command, const ProgramOptions& options) {
  be_guarded();
  runner::catch_interrupts();
  drafting::InitialProbe ports =
      drafting::initial_probe(command, options.shared_paths(), runner::interrupted);
  if (ports.any()) throw UnknownServer(command, std::move(ports));
  const auto is_of_server = [](std::string_view word) {
    return word == "address" || word == "port" || word == "peer" || word == "peers" || word == "first";
  };
  if (!ports.end.empty() && std::ranges::any_of(scenario::words_in_braces(command, true), is_of_server))
    throw CannotRun("the server listened on no port: " + ports.end + why_it_may_not_start(command));
  return ports;
}

namespace {

/// Returns the error message for a program that exits immediately. `of_probe` is the error from the attempt
/// to talk Maelstrom's protocol to it, and quotes only stderr. A server may print its error to stdout, so the
/// program's last line of output is added.
std::string why_it_exits_immediately(const std::string& command, const drafting::InitialProbe& alone,
                                     const std::string& of_probe) {
  const std::string last = alone.log.empty() ? "" : std::string(trimmed(alone.log.back()));
  return fmt::format(
      "{} ends at once, before it listens on a port or gets any input. A program for Maelstrom would wait. "
      "If it is a server, "
      "give it the options and files that it needs to keep running.\n{}{}",
      command, of_probe, !of_probe.contains(last) ? "; it says: " + quoted_output(last) : "");
}

std::optional<ProbeResult> probe_unknown(const std::string& command, const ProgramOptions& options) {
  const drafting::InitialProbe alone = refuse_server(command, options);
  const harness::WorkloadProbe found = harness::probe({.command = command,
                                                       .nodes = options.nodes.value_or(search::kUsualNodes),
                                                       .workload = options.workload,
                                                       .is_interrupted = runner::interrupted,
                                                       .shared = alone.shared});
  if (found.interrupted) return {};
  const std::string hint = found.workloads.empty() ? why_it_may_not_start(command) : "";
  if (found.workloads.empty() && alone.exits_before_input && hint.empty())
    throw CannotRun(why_it_exits_immediately(command, alone, found.why_not));

  if (found.workloads.empty()) throw CannotRun(found.why_not + hint);
  return ProbeResult{{command, found.workloads.front()},
                     {found.workloads.begin() + 1, found.workloads.end()}};
}

/// Throws `InputError` unless the --set value changes a key of the description. `try` chooses all other keys
/// itself, so setting them would have no effect.
void check_setting(const std::string& setting) {
  constexpr std::array kOfDescription = {"nodes",         "search",         "known",        "expect",
                                         "cluster.nodes", "cluster.groups", "publish.keys", "clients.quiet"};
  if (std::ranges::none_of(kOfDescription,
                           [&](const char* key) { return trimmed(setting).starts_with(key); }))
    throw InputError(fmt::format(
        "--set {}: try chooses the faults, the writes and the times itself. It takes only keys of {}",
        shortened(setting), listed({kOfDescription.begin(), kOfDescription.end()}, "and")));
}

/// Applies `settings` to a Maelstrom program that has no description file, by generating a minimal
/// description.
search::ProgramUnderTest with_settings(const search::ProgramUnderTest& probed,
                                       const std::vector<std::string>& settings) {
  const std::string text =
      fmt::format("cluster.nodes = {}\nnodes.command = {}\nnodes.workload = {}\n", search::kUsualNodes,
                  scenario::toml_string(probed.command), scenario::toml_string(probed.workload));
  search::ProgramUnderTest program = search::program_of(runner::load_text(text, probed.command, settings));
  if (std::ranges::none_of(settings, [](const std::string& each) { return each.starts_with("cluster."); }))
    program.nodes.reset();
  return program;
}

/// Implements --from: sets `program.from` to the command of the old release. The old release uses the new
/// one's description, so only its command differs. Returns false if interrupted.
bool add_old_release(ProbeResult& probed, bool is_described, const ProgramOptions& options) {
  search::ProgramUnderTest& program = probed.program;
  if (program.keys.find("group") != nullptr)
    throw InputError("--from cannot be combined with [[nodes.group]]: it chooses the old nodes itself");
  if (program.has_one_process())
    throw InputError("--from cannot be combined with one_process: all nodes share one command");
  const std::string command = checked_command(options.from);
  const std::optional<search::ProgramUnderTest> old = described_program(command, options.set);
  if (old && &old->profile() != &program.profile())
    throw InputError("--from: one release is a server, but the other speaks Maelstrom's protocol");
  if (old && lower_case(program_in(command).program).ends_with(".toml")) {
    program.from = command_of_old_description(*old, program);
    if (const std::vector<std::string_view> keys = ignored_differing_keys(*old, program); !keys.empty())
      print_notice(
          fmt::format("--from: the old description differs in {}. That does not count: the new description "
                      "says how all nodes are queried and checked\n",
                      listed(keys, "and")));
    probed.files.append_range(old->file.files);
  } else if (old) {
    program.from = command_of_old_server(*old, program);
    // --from has no arguments, so only the program differs.
  } else if (is_described && trimmed(program_in(command).after).empty()) {
    program.from = command_of_old_program(command, program);
  } else {
    program.from = command;
  }
  ProgramOptions as_new = options;
  as_new.workload = program.workload;
  return is_described || old || probe_unknown(command, as_new);
}

}  // namespace

std::optional<ProbeResult> probe_program(const std::string& command, const ProgramOptions& options) {
  be_guarded();
  runner::catch_interrupts();
  for (const std::string& setting : options.set) check_setting(setting);
  const std::optional<search::ProgramUnderTest> described = described_program(command, options.set);
  scenario::Scenario started = described ? described->file : scenario::Scenario();
  started.programs.command = described ? described->command : command;
  scenario::register_secrets_of(started);
  register_secrets(scenario::secrets_in(options.from));
  std::optional<ProbeResult> probed =
      described ? ProbeResult{*described, {}, described->file.files} : probe_unknown(command, options);
  if (!probed) return {};
  search::ProgramUnderTest& program = probed->program;
  if (!described && !options.set.empty()) {
    program = with_settings(program, options.set);
    scenario::register_secrets_of(program.file);
  }
  if (program.server() && !options.workload.empty())
    throw InputError("--workload is for programs that speak Maelstrom's protocol, not for a server");
  if (program.has_one_process() && options.crash)
    throw InputError("--crash cannot be combined with one_process: no node can fail alone");
  if (!options.workload.empty()) program.workload = options.workload;
  if (options.nodes) program.nodes = options.nodes;
  program.has_fixed_size = options.nodes.has_value();
  program.crash |= options.crash;
  if (!options.from.empty() && !add_old_release(*probed, described.has_value(), options)) return {};
  return probed;
}

}  // namespace hearsay::cli
