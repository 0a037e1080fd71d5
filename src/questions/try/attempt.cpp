#include "questions/try/attempt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/units.hpp"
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

[nodes]
command = {}
speaks = "maelstrom"
workload = "{}"
{}
[publish]                      # clients send each version once, to one node
versions = {}
interval = "{}"
deadline = "{}"
{}
[network]
latency = "{}"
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

std::string clients_in_toml(const scenario::Clients& clients) {
  std::string toml;
  if (clients.count) toml += fmt::format("count = {}\n", *clients.count);
  if (clients.reads) toml += fmt::format("reads = {}\n", *clients.reads);
  if (clients.quiet) toml += fmt::format("quiet = \"{}\"\n", format_duration(*clients.quiet));
  if (!clients.timed) toml += "timed = false\n";
  if (!clients.deltas.empty()) toml += fmt::format("deltas = \"{}\"\n", clients.deltas);
  if (clients.budget) toml += fmt::format("budget = {}\n", *clients.budget);
  return toml.empty() ? "" : "\n[clients]\n" + toml;
}

std::string fault_in_toml(const PlannedFault& fault, NodeId nodes) {
  std::string toml = fmt::format("\n[[fault]]\nname = \"{}\"\nkind = \"{}\"\n{}\n", fault.name, fault.kind,
                                 fault.keys(nodes, fault.length.value_or(0)));
  if (fault.at) toml += fmt::format("at = \"{}\"\n", format_duration(*fault.at));
  if (fault.length)
    toml += fmt::format("{} = \"{}\"\n", fault.kind == "kill" ? "restart_after" : "for",
                        format_duration(*fault.length));
  return toml;
}

}  // namespace

Duration busy_until(const Attempt& attempt) {
  const bool is_endless =
      std::ranges::any_of(attempt.faults, [](const auto& fault) { return !fault.length; });
  return std::max(faults_end(attempt), writes_end(attempt) + (is_endless ? attempt.deadline : 0));
}

std::string toml_of(const Attempt& attempt, const Subject& subject) {
  const Duration to_heal = ((faults_end(attempt) - writes_end(attempt)) / kSecond + 2) * kSecond;
  std::string of_nodes = attempt.topology.empty() ? "" : fmt::format("topology = \"{}\"\n", attempt.topology);
  if (attempt.needs_virtual_time) of_nodes += "time = \"virtual\"\n";
  std::string toml =
      fmt::format(kTried, attempt.about, attempt.name, attempt.seed, attempt.nodes,
                  command_in_toml(subject.command), subject.workload, of_nodes, attempt.versions,
                  format_duration(attempt.interval), format_duration(std::max(attempt.deadline, to_heal)),
                  clients_in_toml(attempt.clients), attempt.latency);
  for (const PlannedFault& fault : attempt.faults)
    if (attempt.nodes >= fault.least_nodes) toml += fault_in_toml(fault, attempt.nodes);
  return toml;
}

scenario::Scenario scenario_of(const Attempt& attempt, const Subject& subject) {
  return runner::load_text(toml_of(attempt, subject), attempt.name, {});
}

}  // namespace hearsay::questions
