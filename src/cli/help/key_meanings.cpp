#include "cli/help/key_meanings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.hpp"
#include "runner/load.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {
namespace {

struct Explained {
  std::string_view table;
  std::string_view key;
  std::string_view meaning;
  std::string fallback;  ///< empty: the key is required
  std::string_view takes = {};
};

/// All keys except the parameters of faults and protocols, which declare their own. The values of defaults
/// come from a Scenario that nothing has changed.
std::vector<Explained> explained_keys() {
  using fmt::to_string;
  const scenario::Scenario plain;
  const scenario::Publish& publish = plain.publish;
  const scenario::Programs& programs = plain.programs;
  return {
      {"", "name", "what results and baselines call the scenario", "the name of the file, without .toml"},
      {"", "seed", "decides all random choices: the same seed makes the same ones", to_string(plain.seed)},
      {"", "world", "live: HTTP servers on real sockets, in real time; sim: simulated, in virtual time",
       plain.world},
      {"", "extends", "another scenario, whose keys hold unless this one sets them", "none",
       "the path of a file, relative to this one, such as \"base.toml\"; or a known server, such as "
       "\"serf\""},

      {"cluster", "nodes",
       "how many nodes the cluster has; their ids begin at 0; servers have 5 unless you say otherwise", ""},
      {"cluster", "start_port",
       "the port of node 0 in a live cluster, followed by those of the others; 0: free ports",
       to_string(plain.cluster.start_port)},
      {"cluster", "commit", "a version is committed when all nodes have it, or all nodes that are up", "all"},
      {"cluster", "groups", "names for sets of nodes, which selectors can use", "none",
       "a table of selectors, such as { edge = \"0..9\", victims = { count = 2 } }"},

      {"network", "latency", "how long a message takes, unless a group says otherwise",
       "1ms in sim, 1ms..5ms for servers, and none elsewhere"},
      {"network.group", "nodes",
       "messages among these nodes have the group's latency; required without \"between\"", "none"},
      {"network.group", "between",
       "messages between two sides have the group's latency, both ways; in place of \"nodes\"", "none",
       "two selectors of nodes, such as [\"0..4\", \"5..9\"], or an array of such pairs"},
      {"network.group", "latency", "how long these messages take; the first group that matches decides", ""},

      {"publish", "versions", "how many versions a run publishes",
       to_string(publish.versions) + "; 0 for a server without \"write\""},
      {"publish", "interval", "time between versions; version k is published at k times the interval",
       format_duration(publish.interval)},
      {"publish", "deadline", "a version is lost if it is not committed within this time",
       format_duration(publish.deadline)},
      {"publish", "retry", "the initiator sends a version again if no node answers",
       to_string(publish.retry)},
      {"publish", "fanout", "to how many random nodes the initiator sends each version",
       "the fanout of [gossip]"},
      {"publish", "keys",
       "how many different keys versions can write; needs \"entries\", or a server with {key}",
       to_string(publish.keys)},
      {"publish", "entries",
       "how many keys each version writes; above 0, nodes write the versions, not the initiator",
       to_string(publish.entries), "a whole number from 0 to \"keys\", such as 1"},
      {"publish", "writers", "a random one of these nodes writes each version; needs \"entries\"", "*"},

      {"run", "warmup", "faults without \"at\" open after this time", format_duration(plain.run.warmup)},
      {"run", "settle",
       "faults without \"for\" or \"until\" close this long before publishing ends; 0s: they stay open",
       format_duration(plain.run.settle)},

      {"run", "length",
       "for servers: faults act at least this long, even if the last version is written earlier",
       "1m with \"members\", else none"},

      {"nodes", "command", "the shell command that starts your program, once for each node", ""},
      {"nodes", "speaks", "the protocol of the program on standard input and output", "maelstrom"},
      {"nodes", "workload", "which of Maelstrom's workloads the program solves", programs.workload},
      {"nodes", "topology", "which nodes a broadcast program is told are its neighbours", programs.topology},
      {"nodes", "time", "virtual: the clock jumps when all nodes wait; real: the clock of the machine",
       "virtual if the program allows it, else real"},
      {"nodes", "dir", "the folder in which the command starts; \"{dir}\" is that of each server",
       "the current folder"},
      {"nodes", "env", "variables for the program, besides those that Hearsay was started with", "none",
       "a table of strings, such as { LEVEL = \"debug\" }"},
      {"nodes", "logs", "the folder that keeps the log of each node", "none"},
      {"nodes", "values", "named values for placeholders; --set nodes.values.NAME=VALUE changes one", "none",
       "a table of strings and numbers, such as { timeout = \"60s\" } for {timeout}; { file = \"look.lua\" } "
       "stands for the text of that file, and { latin1 = \"…\" } for a text that is not UTF-8"},
      {"nodes", "knobs",
       "placeholders that try varies; the first choice is the default, and a value of the same name pins one",
       "none", "a table of lists, such as { timeout = [15000, 500] } for {timeout}"},
      {"nodes", "port", "the program is a server, and takes requests of clients on this port", "none"},
      {"nodes", "one_process", "one server holds all nodes; node i has the port plus i", "false"},
      {"nodes", "one_host", "all servers share one localhost; node i has the port plus i", "false"},
      {"nodes", "date", "what the clocks of the nodes show at the start, in UTC", "2026-01-01"},
      {"nodes", "ready", "how to see that a server is ready", "it listens on its port",
       "a table with run, http, send, stdin or log, such as { log = 'agent running' }"},
      {"nodes", "setup", "what to do when all servers are ready", "nothing",
       "a table with run, http, send or stdin, such as { run = \"serf join {first}\" }"},
      {"nodes", "write", "how to give a server a version; with {key}, the server is a map",
       "PUT /gossip; nothing if there is only \"members\"",
       "a table with run, http, send or stdin, such as { run = \"serf event v{version}\" }"},
      {"nodes", "delete", "how to take a key of a map away; \"write\" must have {key}, too", "none",
       "a table with run, http, send or stdin, such as { http = \"DELETE /keys/{key}\" }"},
      {"nodes", "read", "how to see which versions a server has",
       "GET /versions; nothing if there is only \"members\"",
       "a table with run, http, send, stdin, log or wire, such as { log = 'event: v(\\d+)' }"},
      {"nodes", "members", "how to see which nodes a server believes alive", "none",
       "a table with run, http, send, stdin or log, such as { log = 'join: (\\S+)', gone = 'failed: (\\S+)' "
       "}"},
      {"nodes", "agree", "a text that all servers must give alike in the end", "none",
       "a table with run, http, send or stdin, such as { run = \"serf members\", match = '^(\\S+) .* alive' "
       "}"},
      {"nodes", "join",
       "how to bring a late, emptied or removed server in. With repeat = true, the operator repeats it after "
       "the faults for a server that is still outside",
       "its setup", "a table with run, http, send or stdin, such as { run = \"serf join {first}\" }"},
      {"nodes", "leave", "how to ask a server to go", "SIGTERM",
       "a table with run, http, send or stdin, such as { run = \"serf leave\" }"},
      {"nodes", "remove", "how to tell a server that another one is gone", "none",
       "a table with run, http, send or stdin, such as { run = \"serf force-leave {target:{name}}\" }"},
      {"nodes", "actions",
       "what an operator may do to a server at any time; it may have {target}, and need a \"role\". With "
       "\"within\", it must succeed in that time, and so must its \"effect\". inherit "
       "= true keeps those of the file that this one extends",
       "none", "a table of requests, such as { failover = { send = \"CLUSTER FAILOVER\\r\\n\" } }"},
      {"nodes", "roles",
       "how to see that a server has a role; a group in \"match\" names the node whose role it is", "none",
       "a table of requests, such as { primary = { send = \"ROLE\\r\\n\", match = '^master' } }"},
      {"nodes", "invariants",
       "requests that must succeed on each server in the end, or with \"always\" at any time", "none",
       "a table of requests, such as { slots = { run = \"./check-slots {address}\" } }"},
      {"nodes", "durable",
       "false: only the versions that clients write after the last kill, stop or restart are judged",
       "true; for try, only with --crash"},
      {"nodes", "files",
       "files that each server finds in its folder or below a private path, with placeholders", "none",
       "a table of texts, such as { \"node.conf\" = \"port {port}\" }; { file = \"node.conf\" } stands for "
       "the text of that file, and { latin1 = \"…\" } for a text that is not UTF-8"},
      {"nodes", "start_within", "how long a node may take to answer \"init\", or servers to form a cluster",
       format_duration(programs.start_within) + "; 1m for servers"},
      {"nodes", "hangs_after", "the processor time after which a node that does not rest hangs",
       format_duration(programs.hangs_after)},
      {"nodes", "absent",
       "the paths of files that nodes cannot open, as if they did not exist; that saves time if a server "
       "reads one very often",
       "none"},
      {"nodes", "owned",
       "a version belongs to the node that acknowledged it: in the end, all serve exactly those that their "
       "owners serve",
       "false"},
      {"nodes", "expires", "no node needs a version that is older than this", "never"},
      {"nodes", "stop_within",
       "how long a node may run on after its input has ended or SIGTERM, before it is killed",
       format_duration(programs.stop_within)},

      {"nodes", "subnet", "the private network from which the machines of servers have their addresses",
       "none: 127.0.1.1 and so on"},
      {"nodes", "hostname", "the name of each server's machine, with placeholders; {hostname} gives it",
       "{name}"},
      {"nodes", "names", "more names; each gives those of its nodes that run, and is missing if none does",
       "none", "a table of selectors, such as { \"gossip.local\" = \"*\" }"},
      {"nodes", "private",
       "paths that each server has for itself; they begin empty, and belong to its folder", "none"},
      {"nodes", "restart", "a supervisor starts a server again that has exited; a fatal signal still fails",
       "no"},
      {"nodes", "after", "the groups that must be ready before a server first starts", "none"},
      {"nodes", "member", "false: nobody needs to see the server, and it is not asked for members", "true"},
      {"nodes.group", "nodes", "which nodes differ from [nodes]; the first group that has a node counts", ""},
      {"nodes.group", "name", "what faults, \"after\" and DNS call its nodes", "none"},

      {"clients", "count",
       "how many clients a Maelstrom program has; each asks one node, and has one open request",
       "one for each node"},
      {"clients", "reads", "how often the clients of a Maelstrom program read among the writes",
       "once for each version, at most 1000"},
      {"clients", "quiet", "the time without faults and clients before the last read",
       "10s, and twice the deadline if that is not enough; up to 3m for servers, and 90s in try"},
      {"clients", "timed",
       "measure latency with more reads: of a server with \"every\" in \"read\", soon after it has worked; "
       "of a Maelstrom program, in a second run of each seed",
       to_string(plain.clients.timed)},
      {"clients", "recheck",
       "how soon Hearsay asks servers again while it waits for them; a round ends once they have been right "
       "for so long",
       "by \"every\"; a round needs 3s"},
      {"clients", "precision", "the least time between two of those reads of a node",
       "none in small runs, more in large ones"},
      {"clients", "deltas",
       "what clients add to a counter: small numbers that repeat, or distinct powers of two",
       "small, but distinct in the timed run"},
      {"clients", "budget",
       "cut a run short after so many steps: a node wakes, or writes a line or 1000 bytes", "none"},

      {"gossip", "like", "use the protocol and parameters of a known program; in place of \"protocol\"",
       "none"},
      {"gossip", "protocol", "how nodes spread versions", plain.gossip.protocol},

      {"fault", "name", "what results, expectations and --set call the fault", ""},
      {"fault", "kind", "what the fault does; `hearsay list faults` explains each kind", ""},
      {"fault", "from", "a fault on messages hits only those of these senders", "*"},
      {"fault", "to", "a fault on messages hits only those to these receivers", "*"},
      {"fault", "protocol",
       "for servers and memberlist: a fault on messages hits only datagrams, packets of TCP, or HTTP/1",
       "all that it can hit"},
      {"fault", "port", "a fault on the messages of servers hits only those from or to this port",
       "any port"},
      {"fault", "opened_by",
       "a fault on the messages of servers hits only the connections of TCP that these nodes opened", "*"},
      {"fault", "when",
       "for programs: the fault opens \"after\" the first line from \"at\" on that fits \"log\", \"on\" "
       "these nodes and \"within\" this time",
       "none", "a table, such as { log = 'elected', on = 2, after = \"20ms\", within = \"10s\" }"},
      {"fault", "at",
       "when the fault opens, counted from the start of the run; from a range, each seed draws its own time",
       "the end of the warmup"},
      {"fault", "for", "how long the fault stays open", "until the run settles"},
      {"fault", "until", "when the fault closes; in place of \"for\"", "when the run settles"},
      {"fault", "every", "the fault opens again and again, with this period", "only once"},
      {"fault", "limit", "the fault hits at most this many messages or nodes", "no limit"},
      {"fault", "optional", "true: the run may pass although the fault hits nothing", "false"},
      {"fault", "ramp",
       "a share or a duration of the fault changes steadily; \"of\" names it, if several can", "none"},

      {"expect", "that", "what must hold; required without \"after_heal\"", "none"},
      {"expect", "during", "judge only the versions and messages of this phase", "the whole run"},
      {"expect", "after_heal",
       "the cluster must recover within this time after the faults heal; in place of \"that\"", "none",
       "a duration, such as \"10s\""},
      {"expect", "severity", "fail: a miss fails the run; warn: a miss is only shown", "fail"},

      {"search", "without", "kinds of fault that try leaves out", "none"},
      {"search", "destroys", "the most nodes that die for good, or are emptied, in one run of try",
       "fewer than half"},

      {"known", "signature", "the failure that try accepts, as it prints it", ""},
      {"known", "why", "the reason, such as the address of a report", ""},
  };
}

const Explained* explained(std::string_view table, std::string_view key) {
  static const std::vector<Explained> all = explained_keys();
  const auto found = std::ranges::find_if(
      all, [&](const Explained& each) { return each.table == table && each.key == key; });
  return found == all.end() ? nullptr : &*found;
}

std::string fallback_text(std::string_view fallback) {
  return fallback.empty() ? "required" : fmt::format("default: {}", fallback);
}

/// Adds what the key means in a fault or protocol. Those that agree share one meaning.
void add_meaning(const Declaration& declaration, std::string_view key, std::vector<Meaning>& meanings) {
  const auto parameter = std::ranges::find(declaration.parameters, key, &Parameter::name);
  if (parameter == declaration.parameters.end()) return;
  const std::string fallback = fallback_text(parameter->fallback);
  for (Meaning& same : meanings) {
    if (same.text != parameter->meaning || same.fallback != fallback) continue;
    same.of += fmt::format(", {}", declaration.name);
    return;
  }
  meanings.push_back({std::string(declaration.name), std::string(parameter->meaning), fallback});
}

}  // namespace

std::vector<Meaning> meanings_of(std::string_view table, std::string_view key) {
  if (const Explained* found = explained(table, key))
    return {{"", std::string(found->meaning), fallback_text(found->fallback)}};
  if (table == "nodes.group") return {{"", "as in [nodes]; false takes it away", "default: that of [nodes]"}};
  std::vector<Meaning> meanings;
  if (table == "nodes") add_meaning({"", "", runner::known().keys_of_checks, ""}, key, meanings);
  if (table == "gossip")
    for (const Declaration& protocol : runner::known().protocols) add_meaning(protocol, key, meanings);
  if (table == "fault")
    for (const scenario::FaultKind& kind : runner::known().faults)
      add_meaning(kind.declaration, key, meanings);
  return meanings;
}

std::string_view values_of_key(std::string_view table, std::string_view key) {
  const Explained* found = explained(table, key);
  if (found == nullptr && table == "nodes.group") found = explained("nodes", key);
  return found == nullptr ? "" : found->takes;
}

}  // namespace hearsay::cli
