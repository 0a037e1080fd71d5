#include "discovery/draft.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <ctime>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "discovery/drafted_requests.hpp"
#include "discovery/fault_free_run.hpp"
#include "runner/interrupt.hpp"
#include "scenario/pattern.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {
namespace {

using Ports = std::vector<std::uint16_t>;

constexpr std::string_view kDraft = R"(# A server, for Hearsay. On a virtual machine, it listened on {ports}.
# Edit this file, then run it without faults, and then under many:
#     {hearsay} run {file}
#     {hearsay} try {file}
{cluster}
[nodes]
# The command must tell each node where it is, and who the others are:
# {{address}}, {{port}}, {{name}}, {{id}}, and {{dir}}, its data directory. A word with {{peer}} is
# repeated for each other node: --join={{peer}}:{{port}}. {{peers}} lists them all.
# {{founder:--bootstrap}} appears only at the bootstrap node's first start.
{remarks}command = {command}
{port:<30} # where it takes client requests
{shape}{date:<30} # what the clocks show at the start
{headers}
# How to write to a node, and how to read which writes it has.
{versions}
# Which peers a node marks as alive. With this, "write" and "read" may be left out.
{members}

# ready = {{ log = 'is ready' }}           # default: it listens on its port
# setup = {{ run = "my-client join {{first}}" }}   # when all nodes are ready
# logs = "logs"                          # keeps what each node writes

# [nodes.files]                          # each node finds these in {{dir}}
# "node.conf" = "listen {{address}}:{{port}}"

# [[fault]]                              # `try` generates its own faults
# kind = "drop"
# probability = "20%"
{log})";

/// One way to configure the server, and what a short run of three nodes observed with it.
struct Draft {
  scenario::ProgramConfig programs;
  drafting::InitialProbe seen;
  // The number of nodes if a single process hosts all of them, otherwise 0.
  std::size_t nodes_in_process = 0;
};

/// Returns how many ports at the start of the list are consecutive numbers.
std::size_t count_consecutive_ports(const Ports& ports) {
  std::size_t count = 0;
  while (count < ports.size() && ports[count] == ports[0] + count) ++count;
  return count;
}

/// A possible port number in a command, with offsets into the command. `begin` includes a prefix such as
/// "localhost:", and `digits` is where the number starts.
struct PortInCommand {
  std::size_t begin;
  std::size_t digits;
  std::size_t end;
  int port;
};

std::vector<PortInCommand> ports_in_command(std::string_view command) {
  static const scenario::Pattern number(R"(((?:http://)?(?:localhost|127\.0\.0\.1):|\b)(\d{4,5})\b)");
  std::vector<PortInCommand> all;
  for (const std::vector<std::string_view>& parts : number.groups_in(command)) {
    const auto digits = static_cast<std::size_t>(parts[1].data() - command.data());
    all.push_back(
        {digits - parts[0].size(), digits, digits + parts[1].size(), std::stoi(std::string(parts[1]))});
  }
  return all;
}

/// Replaces the port numbers in `command` with placeholders, for nodes that share one machine and so need
/// different ports. A port that the node listens on becomes {port} or {port+N}, relative to `base`. Another
/// port is taken for a peer's if it is close to one of the node's own, or if the node tried to connect to it.
/// A single peer port becomes {first:…}, the bootstrap node's. A list of them becomes {peers…}, or {nodes…}
/// if it includes the node's own port.
std::string with_placeholders(const std::string& command, int base, const drafting::InitialProbe& seen) {
  constexpr int kNear = 20;
  const auto is_own = [&](int port) {
    return std::ranges::contains(seen.tcp, port) || std::ranges::contains(seen.udp, port);
  };
  const auto own_near = [&](int port) {
    for (int off = 0; off <= kNear; ++off)
      for (const int own : {port - off, port + off})
        if (is_own(own)) return own;
    return std::ranges::contains(seen.refused_local_ports, port) ? base : 0;
  };
  const std::vector<PortInCommand> all = ports_in_command(command);
  const auto between = [&](std::size_t i) {
    return command.substr(all[i].end, all[i + 1].begin - all[i].end);
  };
  std::string text;
  std::size_t done = 0;
  std::set<int> reported;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const int own = own_near(all[i].port);
    if (own < base) continue;
    const std::string each = command.substr(all[i].begin, all[i].digits - all[i].begin) +
                             (own == base ? "{port}" : fmt::format("{{port+{}}}", own - base));
    text += command.substr(done, all[i].begin - done);
    const bool is_itself = all[i].port == own && reported.insert(own).second;
    const std::size_t first = i;
    bool has_itself = all[i].port == own;
    while (!is_itself && i + 1 < all.size() && own_near(all[i + 1].port) == own &&
           between(i) == between(first) && !between(i).contains(')') &&
           (all[i + 1].port != own || reported.contains(own)))
      has_itself |= all[++i].port == own;
    text += is_itself    ? each
            : i == first ? fmt::format("{{first:{}}}", each)
                         : fmt::format("{{{}({}):{}}}", has_itself ? "nodes" : "peers", between(first), each);
    done = all[i].end;
  }
  return text + command.substr(done);
}

/// Makes each host name that failed to resolve, and that occurs in the command, resolve to all nodes. Returns
/// whether any name was added.
bool add_missing_names(const drafting::InitialProbe& seen, scenario::ProgramConfig& programs) {
  const std::size_t before = programs.names.size();
  for (const std::string& name : seen.unknown_names)
    if (lower_case(programs.command).contains(name)) programs.names[name] = {};
  return programs.names.size() > before;
}

std::string deployment_of(const scenario::ProgramConfig& programs) {
  std::string text;
  const auto add = [&](const std::string& line, std::string_view why) {
    text += fmt::format("{:<30} # {}\n", line, why);
  };
  if (programs.subnet) add("subnet = \"10.0.0.0/24\"", "each machine has a private address");
  std::vector<std::string> words;
  for (const std::string& path : programs.server.value().private_paths)
    words.push_back(scenario::toml_string(path));
  if (!words.empty())
    add(fmt::format("private = [{}]", fmt::join(words, ", ")), "each node has its own; it begins empty");
  words.clear();
  for (const std::string& path : programs.shared) words.push_back(scenario::toml_string(path));
  if (!words.empty())
    add(fmt::format("shared = [{}]", fmt::join(words, ", ")), "all nodes change the real files there");
  for (const auto& [name, nodes] : programs.names)
    add(fmt::format("names.{} = \"*\"", scenario::toml_string(name)),
        "it gives all nodes; 0 gives the first");
  return text;
}

/// Tries ways to deploy the command in short runs, and returns the best one. Each node gets its own machine,
/// unless the nodes communicate only if they share one. Three or more consecutive ports suggest that one
/// process runs all nodes.
Draft best_draft(const std::string& command, const drafting::InitialProbe& alone) {
  const Ports& ports =
      count_consecutive_ports(alone.udp) > count_consecutive_ports(alone.tcp) ? alone.udp : alone.tcp;
  const bool has_port = command.contains("{port");
  Draft draft = {drafting::as_in_a_container(command, alone.shared), alone};
  scenario::Server& server = draft.programs.server.value();
  if (!has_port) server.port = ports.front();
  for (const Ports* each : {&ports, &alone.tcp, &alone.udp})
    for (const std::uint16_t port : *each)
      if (drafting::is_ephemeral_port(server.port) && !drafting::is_ephemeral_port(port)) server.port = port;
  const auto look = [](Draft each) {
    if (drafting::InitialProbe seen = drafting::second_probe(each.programs, runner::interrupted);
        seen.any() || !seen.end.empty())
      each.seen = std::move(seen);
    return each;
  };
  if (count_consecutive_ports(ports) >= 3 && !command.contains("{peer") && !command.contains("{first") &&
      !command.contains("{nodes")) {
    draft.nodes_in_process = count_consecutive_ports(ports);
    draft.programs.subnet.reset();
    return look(draft);
  }
  Draft apart = look(draft);
  if (add_missing_names(apart.seen, draft.programs)) apart = look(draft);
  if (apart.seen.talks) return apart;
  server.one_host = true;
  draft.programs.subnet.reset();
  if (!has_port) draft.programs.command = with_placeholders(command, server.port, alone);
  if (!draft.programs.command.contains('{')) return apart;
  const Draft together = look(draft);
  const bool seeks_peers = !alone.refused_local_ports.empty() || draft.programs.command.contains(":{port}}");
  return together.seen.talks || (together.seen.end.empty() && seeks_peers) ? together : apart;
}

std::string remarks_on(const Draft& draft) {
  const drafting::InitialProbe& seen = draft.seen;
  const bool is_one = draft.nodes_in_process > 0;
  std::string text;
  const auto add = [&](const std::string& remark) { text += "# " + printable(remark) + '\n'; };
  if (!is_one && !seen.end.empty()) add("With three nodes, " + seen.end);
  if (!is_one && seen.end.empty())
    add(seen.talks ? "With this command, three nodes talked to each other."
                   : fmt::format("With this command, three idle nodes sent each other nothing within {} s.",
                                 seen.watched / kSecond));
  if (!is_one && !seen.causes.empty()) add("Mind that " + seen.causes + '.');
  for (const std::string& name : seen.unknown_names)
    add(fmt::format("It looked up {}, which no node has. \"names\" can give it some.", quote(name)));
  if (!is_one && seen.only_localhost && !draft.programs.server.value().one_host)
    add("So far it listens only on localhost, where no other node can reach it.");
  return text;
}

/// Returns sample log lines as TOML comments, one of each kind. Lines that differ only in their digits are of
/// the same kind.
std::string sample_of(const std::vector<std::string>& log) {
  constexpr std::size_t kMaxLines = 20;
  std::set<std::string> kinds;
  std::string text;
  for (const std::string& line : log) {
    std::string kind = line;
    std::erase_if(kind, [](char letter) { return letter >= '0' && letter <= '9'; });
    if (kinds.size() < kMaxLines && !trimmed(line).empty() && kinds.insert(kind).second)
      text += "#   " + printable(line.substr(0, 200)) + '\n';
  }
  return text.empty()
             ? "\n# It logged nothing. If it buffers its output, put `stdbuf -oL` before the command.\n"
             : "\n# Node 0 logged lines such as these:\n" + text;
}

std::string shape_of(const Draft& draft) {
  if (draft.nodes_in_process > 0)
    return fmt::format("{:<30} # one process has all nodes, each on its port\n", "one_process = true");
  return draft.programs.server.value().one_host
             ? fmt::format("{:<30} # all nodes share localhost; node i has port + i\n", "one_host = true")
             : "";
}

/// Chooses the draft's `port`, which takes client requests. Prefers HTTP, then other TCP ports, since clients
/// rarely use UDP.
std::uint16_t port_of(const Draft& draft) {
  const bool is_fixed = !shape_of(draft).empty() || draft.programs.command.contains("{port");
  const std::uint16_t first = draft.programs.server.value().port;
  if (is_fixed) return first;
  if (!draft.seen.http.empty()) return draft.seen.http.front();
  const Ports& tcp = draft.seen.tcp;
  const auto lasting =
      std::ranges::find_if_not(tcp, [](std::uint16_t port) { return drafting::is_ephemeral_port(port); });
  return lasting == tcp.end() || std::ranges::contains(tcp, first) ? first : *lasting;
}

/// Returns the TOML text of the draft. Its `date` is the end of the current day, so that a certificate issued
/// today is already valid.
std::string text_of(const Draft& draft, const DraftedRequests& requests, const drafting::InitialProbe& alone,
                    const DraftNames& names) {
  return fmt::format(kDraft, fmt::arg("ports", alone.ports_in_words()), fmt::arg("hearsay", names.hearsay),
                     fmt::arg("file", names.file),
                     fmt::arg("cluster", draft.nodes_in_process > 0
                                             ? fmt::format("\ncluster.nodes = {}\n", draft.nodes_in_process)
                                             : ""),
                     fmt::arg("remarks", remarks_on(draft)),
                     fmt::arg("command", scenario::toml_string(draft.programs.command)),
                     fmt::arg("port", fmt::format("port = {}", port_of(draft))),
                     fmt::arg("shape", shape_of(draft) + deployment_of(draft.programs)),
                     fmt::arg("date", fmt::format("date = {:%F}T23:59:00", fmt::gmtime(std::time(nullptr)))),
                     fmt::arg("headers", requests.headers), fmt::arg("versions", requests.versions),
                     fmt::arg("members", requests.members), fmt::arg("log", sample_of(draft.seen.log)));
}

}  // namespace

DescriptionDraft draft_description(runner::Runner& runner, const std::string& command,
                                   const drafting::InitialProbe& alone, const DraftNames& names) {
  const Draft draft = best_draft(command, alone);
  // Requests are tried with five nodes, so that some nodes learn of a death only by gossip.
  const auto why_not = [&](const DraftedRequests& each, std::string_view faults) {
    return try_description(runner, text_of(draft, each, alone, names).append(faults), {"cluster.nodes=5"});
  };
  const DraftedRequests requests =
      draft.seen.end.empty() && draft.nodes_in_process == 0
          ? tried_requests(draft.programs, draft.seen, port_of(draft), why_not, false)
          : guessed_requests(draft.seen, port_of(draft), draft.nodes_in_process > 0);
  const std::string trouble =
      draft.nodes_in_process > 0 ? ""
      : !draft.seen.end.empty()  ? fmt::format("with three nodes, {}\n", printable(draft.seen.end))
      : !draft.seen.talks && !requests.do_writes_spread
          ? "three nodes sent each other nothing, so the command may not name their peers\n"
          : "";
  return {text_of(draft, requests, alone, names), trouble + requests.remarks};
}

}  // namespace hearsay::discovery
