#include "questions/try/attempt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "runner/load.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {
namespace {

constexpr const char* kTried = R"(# {}
name = "{}"
seed = {}                       # another seed drops other messages

[cluster]
nodes = {}
commit = "alive"
{}
[nodes]
command = {}
{}
[publish]                      # clients send each version once, to one node
{}deadline = "{}"
{}
[network]
latency = "{}"
)";

constexpr const char* kBestEffort = R"(
[[expect]]                     # the program does not promise that versions arrive
that = "missing == 0"
severity = "warn"

[[expect]]
that = "gone == 0"
severity = "warn"
)";

Duration writes_end(const Attempt& attempt) {
  return attempt.interval * static_cast<Duration>(attempt.versions);
}

/// When the last fault with a length heals.
Duration faults_end(const Attempt& attempt) {
  Duration end = 0;
  for (const PlannedFault& fault : attempt.faults)
    end = std::max(end, fault.at.value_or(0) + fault.length.value_or(0));
  return end;
}

std::string command_in_toml(const std::string& command) {
  constexpr std::string_view kQuotes = "'''";
  const bool is_plain = command.find(kQuotes) == std::string::npos && !command.ends_with('\'');
  return is_plain ? fmt::format("{0}{1}{0}", kQuotes, command) : scenario::toml_string(command);
}

std::string clients_in_toml(const scenario::Clients& clients, const Subject& subject) {
  std::string toml;
  if (clients.count) toml += fmt::format("count = {}\n", *clients.count);
  if (clients.reads) toml += fmt::format("reads = {}\n", *clients.reads);
  if (clients.quiet) toml += fmt::format("quiet = \"{}\"\n", format_duration(*clients.quiet));
  if (!clients.timed && !subject.server) toml += "timed = false\n";
  if (!clients.deltas.empty()) toml += fmt::format("deltas = \"{}\"\n", clients.deltas);
  if (clients.budget) toml += fmt::format("budget = {}\n", *clients.budget);
  return toml.empty() ? "" : "\n[clients]\n" + toml;
}

std::string fault_in_toml(const PlannedFault& fault, NodeId nodes, const Subject& subject) {
  std::string toml = fmt::format("\n[[fault]]\nname = \"{}\"\nkind = \"{}\"\n{}\n", fault.name, fault.kind,
                                 fault.keys(nodes, fault.length.value_or(0)));
  if (fault.at) toml += fmt::format("at = \"{}\"\n", format_duration(*fault.at));
  if (fault.kind == "upgrade")
    toml += fmt::format("command = {}\n",
                        command_in_toml(fault.name == kRollback ? subject.from : subject.command));
  else if (fault.length)
    toml += fmt::format("{} = \"{}\"\n", fault.kind == "kill" ? "restart_after" : "for",
                        format_duration(*fault.length));
  return toml;
}

NodeId old_nodes_of(const Attempt& attempt) {
  const std::array<NodeId, 5> counts = {0, 1, std::max<NodeId>(attempt.nodes / 2, 1), attempt.nodes - 1,
                                        attempt.nodes};
  return counts.at(static_cast<std::size_t>(attempt.old));
}

/// The keys of [nodes] after its command. Those of the user's file win.
std::string nodes_in_toml(const Attempt& attempt, const Subject& subject) {
  std::string toml;
  if (!subject.server) toml = fmt::format("speaks = \"maelstrom\"\nworkload = \"{}\"\n", subject.workload);
  if (!attempt.topology.empty() && subject.keys.find("topology") == nullptr)
    toml += fmt::format("topology = \"{}\"\n", attempt.topology);
  if (attempt.needs_virtual_time && subject.keys.find("time") == nullptr) toml += "time = \"virtual\"\n";
  toml += scenario::toml_lines(subject.keys);
  if (const NodeId old = old_nodes_of(attempt); old > 0)
    toml += fmt::format(
        "\n[[nodes.group]]                # these begin with the old release\nnodes = \"0..{}\"\ncommand = "
        "{}\n",
        old - 1, command_in_toml(subject.from));
  return toml;
}

std::string versions_in_toml(const Attempt& attempt, const Subject& subject) {
  if (subject.server && !subject.server->has_versions) return "";
  return fmt::format("versions = {}\ninterval = \"{}\"\n", attempt.versions,
                     format_duration(attempt.interval));
}

std::string expectations_in_toml(const Attempt& attempt, const Subject& subject) {
  const bool is_calm = subject.server && subject.server->has_members && attempt.faults.empty();
  return std::string(is_calm ? "\n[[expect]]\nthat = \"false_deaths == 0\"\n" : "") +
         (subject.is_best_effort && attempt.versions > 0 && !attempt.faults.empty() ? kBestEffort : "");
}

}  // namespace

bool may_lose(const Subject& subject, const measure::Outcome& outcome) {
  return subject.is_best_effort && !outcome.faults.empty();
}

/// Faults may make a node declare a healthy one dead for a while. Nothing else may.
bool fails(const Subject& subject, const measure::Outcome& outcome) {
  const measure::Programs& programs = outcome.programs.value();
  if (outcome.faults.empty() && programs.count_of("false_deaths") > 0) return true;
  return may_lose(subject, outcome) ? programs.count_of("crashes") + programs.count_of("mistaken") > 0
                                    : !checks::failures_in(programs).empty();
}

bool is_judged(const measure::Outcome& outcome) {
  return !outcome.versions.empty() || outcome.programs.value().tally_of("mistaken").has_value();
}

std::uint64_t lacking_in(const Subject& subject, const measure::Outcome& outcome) {
  const measure::Programs& programs = outcome.programs.value();
  return (may_lose(subject, outcome) ? 0 : programs.lacking) + programs.count_of("mistaken");
}

Duration busy_until(const Attempt& attempt) {
  const bool is_endless =
      std::ranges::any_of(attempt.faults, [](const auto& fault) { return !fault.length; });
  return std::max(
      {faults_end(attempt), attempt.length, writes_end(attempt) + (is_endless ? attempt.deadline : 0)});
}

std::string toml_of(const Attempt& attempt, const Subject& subject) {
  const Duration to_heal =
      subject.server ? 0 : ((faults_end(attempt) - writes_end(attempt)) / kSecond + 2) * kSecond;
  const std::string groups =
      subject.groups.members.empty() ? "" : "\n[cluster.groups]\n" + scenario::toml_lines(subject.groups);
  std::string toml =
      fmt::format(kTried, attempt.about, attempt.name, attempt.seed, attempt.nodes, groups,
                  command_in_toml(subject.command), nodes_in_toml(attempt, subject),
                  versions_in_toml(attempt, subject), format_duration(std::max(attempt.deadline, to_heal)),
                  clients_in_toml(attempt.clients, subject), attempt.latency);
  if (subject.server)
    toml += fmt::format("\n[run]\nlength = \"{}\"\n",
                        format_duration(std::max(attempt.length, faults_end(attempt))));
  for (const PlannedFault& fault : attempt.faults)
    if (attempt.nodes >= fault.least_nodes) toml += fault_in_toml(fault, attempt.nodes, subject);
  return toml + expectations_in_toml(attempt, subject);
}

scenario::Scenario scenario_of(const Attempt& attempt, const Subject& subject) {
  return runner::load_text(toml_of(attempt, subject), attempt.name, {});
}

}  // namespace hearsay::questions
