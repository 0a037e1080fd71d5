#include "scenario/programs_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "scenario/container_reader.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/group_reader.hpp"
#include "scenario/groups.hpp"
#include "scenario/parameter_reader.hpp"
#include "scenario/server_reader.hpp"
#include "scenario/settings.hpp"
#include "scenario/values_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

constexpr Duration kServersStartWithin = 60 * kSecond;

/// Reports the top-level keys that apply only to built-in nodes.
void refuse_built_in_keys(Fields& top) {
  const Member* world = top.find("world");
  if (world != nullptr && world->node.text() == "sim" && !is_setting(world->node.where))
    top.refuse(*world, "cannot be \"sim\" if [nodes] has a \"command\": programs cannot be simulated");
  if (const Member* gossip = top.take(declared<TopKeys>().gossip))
    top.refuse(*gossip, "cannot be combined with [nodes]: the program decides how it gossips");
}

/// Reports the key `owned` unless every `read` request is polled (has `every`). With `owned`, a write must
/// disappear everywhere once the node that accepted it drops it. Only a polled response, which holds the
/// node's whole state, can show that a write is gone.
void check_owners(const ProgramConfig& programs, Fields& fields) {
  const Member& owned = *fields.find("owned");
  const auto shows_only_news = [](const Server* each) { return each->read && each->read->every == 0; };
  if (!programs.server || !programs.server->read)
    fields.refuse(owned, R"(needs a server with "write" and "read")");
  else if (std::ranges::any_of(servers_in(programs), shows_only_news))
    fields.refuse(owned,
                  R"(needs "every" in "read": only a whole answer shows what a node no longer serves)");
}

/// Reports an entry in an invariant's `except` that is neither a fault kind nor an action.
void check_exceptions(const ProgramConfig& programs, const Registry& known,
                      std::vector<InputProblem>& problems) {
  std::vector<std::string_view> steps = names_of(known.faults, &FaultKind::name);
  for (const Server* server : servers_in(programs))
    for (const auto& [name, action] : server->actions) steps.emplace_back(name);
  const auto is_unknown = [&](std::string_view word) { return !std::ranges::contains(steps, word); };
  for (const Server* server : servers_in(programs))
    for (const auto& [name, ask] : server->invariants)
      if (const auto word = std::ranges::find_if(ask.except, is_unknown);
          word != ask.except.end() && problems.empty())
        problems.push_back(
            {ask.where, fmt::format("\"except\" of the invariant {} has {}, which is neither a kind of "
                                    "fault nor an action{}",
                                    quote(name), quote(*word), suggestion(*word, steps))});
}

/// Reports the keys of [nodes] that apply only to Maelstrom programs.
void refuse_maelstrom_keys(const ProgramConfig& programs, Fields& fields) {
  for (const std::string_view key : {"speaks", "workload", "topology"})
    if (const Member* member = fields.find(key))
      fields.refuse(*member,
                    "is only for programs that speak Maelstrom's protocol, not for a server with a \"port\"");
  if (programs.time == "real")
    fields.refuse(*fields.find("time"),
                  "cannot be \"real\" for a server: it would open real ports, and escape the faults");
}

}  // namespace

ValueType<std::string> absolute_path(std::string_view example) {
  return text_that(fmt::format(R"(an absolute path, such as "{}")", example),
                   [](std::string_view text) { return text.starts_with('/'); });
}

ValueType<std::int64_t> date_of_start() {
  const std::string allowed =
      "a date from 1980 to 2099, without quotes, such as 2026-12-01 or 2026-12-01T18:30:00";
  return {allowed, [allowed](const Node& node) -> ParsedValue<std::int64_t> {
            constexpr std::int64_t kFirst = 315'532'800;
            constexpr std::int64_t kEnd = 4'102'444'800;
            const auto date = node.as<Date>();
            if (date == nullptr) return bad_value(mismatch(allowed, node));
            if (date->seconds < kFirst || date->seconds >= kEnd)
              return bad_value(fmt::format("must be {}, not {}", allowed, date->text));
            return *date->seconds;
          }};
}

ProgramConfig read_programs(Fields fields, Fields& top, const Registry& known, ClusterNames& members,
                            std::vector<InputProblem>& problems) {
  ProgramConfig programs;
  const Member* nodes = top.find("nodes");
  if (nodes == nullptr || !nodes->node.is<Table>()) return programs;
  if (known.endless) {
    top.refuse(*nodes, "does not work with `up`, which cannot run programs");
    return programs;
  }
  const auto& keys = declared<NodesKeys>();
  std::string speaks;
  const bool has_image = has_images(nodes->node.table());
  Group own = read_service(fields, has_image, problems);
  programs.command = std::move(own.command);
  programs.directory = std::move(own.directory);
  programs.environment = std::move(own.environment);
  programs.values = std::move(own.values);
  fields.read(keys.speaks, speaks);
  fields.read(keys.workload, programs.workload, {.known = &known});
  fields.read(keys.topology, programs.topology);
  fields.read(keys.time, programs.time);
  fields.read(keys.logs, programs.logs);
  programs.is_durable_by_default = !fields.read(keys.durable, programs.durable);
  if (fields.read(keys.date, programs.date) && programs.time == "real")
    fields.refuse(*fields.find("date"), "needs virtual time: remove time = \"real\" from [nodes]");
  if (has_keys_of_servers(fields) || has_image) {
    programs.server = read_server(fields, false, has_image, problems);
    programs.transport = Transport::packets;
    programs.start_within = kServersStartWithin;
    refuse_maelstrom_keys(programs, fields);
  }
  for (const Parameter& key : known.keys_of_checks) read_parameter(key, members, fields, programs.checks);
  fields.read(keys.start_within, programs.start_within);
  fields.read(keys.hangs_after, programs.hangs_after);
  fields.read(keys.build, programs.builds_images);
  fields.read(keys.pinned, programs.pins_images);
  fields.take(keys.secrets);  // `reveal_secrets` has already read this key.
  fields.read(keys.pass_env, programs.passed_variables);
  fields.read(keys.absent, programs.absent);
  fields.read(keys.shared, programs.shared);
  fields.read(keys.outside, programs.outside);
  fields.read(keys.expires, programs.expires);
  if (fields.read(keys.coverage, programs.coverage)) programs.stop_within = 10 * kSecond;
  fields.read(keys.stop_within, programs.stop_within);
  fields.read(keys.owned, programs.owned);
  fields.read(keys.silent_log, programs.has_silent_log);
  fields.read(keys.restart_after_disk_error, programs.needs_restart_after_disk_error);
  // The [[nodes.group]] tables come last, because their reader recognizes only those keys of [nodes] that
  // have been read by now.
  read_node_groups(fields, nodes->node.table(), members, programs, problems);
  if (!programs.shared.empty() && has_containers(programs))
    fields.refuse(*fields.find("shared"),
                  "cannot be combined with an image: containers share a volume instead");
  if (programs.server) {
    complete_servers(programs, members.nodes.value_or(0), fields.where(), problems);
    read_addresses(fields, members, programs, problems);
    check_exceptions(programs, known, problems);
    if (has_image) check_containers(programs, members.nodes.value_or(0), fields.where(), problems);
  }
  if (programs.owned && problems.empty()) check_owners(programs, fields);
  check_placeholders(programs, fields, top, problems);
  fields.finish();
  refuse_built_in_keys(top);
  return programs;
}

ClientConfig read_clients(Fields fields, const Scenario& scenario, Fields& top, const Registry& known) {
  ClientConfig clients;
  if (scenario.programs.server) clients.reads = 0;  // Servers are read by their `read` request instead.
  const Member* table = top.find("clients");
  if (table == nullptr) return clients;
  const auto& keys = declared<ClientsKeys>();
  fields.read(keys.count, clients.count);
  fields.read(keys.reads, clients.reads);
  fields.read(keys.recovery_period, clients.recovery_period);
  if (fields.read(keys.recheck, clients.recheck) && !scenario.programs.server)
    fields.refuse(*fields.find("recheck"),
                  "is only for servers: other programs are read only once, at the end of the run");
  if (fields.read(keys.watch, clients.watch) && !scenario.programs.server)
    fields.refuse(*fields.find("watch"), "is only for servers");
  if (fields.read(keys.last_writes, clients.last_writes) &&
      !(scenario.programs.server && scenario.programs.server->write))
    fields.refuse(*fields.find("last_writes"), R"(needs a server with "write" and "read" in [nodes])");
  else if (clients.last_writes && generates_own_writes(scenario))
    fields.refuse(*fields.find("last_writes"), R"(needs a client, but "write" in [nodes] follows the log)");
  fields.read(keys.timed, clients.timed);
  fields.read(keys.precision, clients.precision);
  fields.read(keys.deltas, clients.deltas);
  fields.read(keys.budget, clients.budget);
  fields.read(keys.traffic_limit, clients.traffic_limit);
  fields.finish();
  if (top.find("nodes") == nullptr) top.refuse(*table, "needs [nodes]: only programs have clients");
  for (const std::string_view key : {"count", "reads", "deltas"})
    if (const Member* member = fields.find(key);
        member != nullptr && scenario.programs.server && !(key == "count" && scenario.programs.owned))
      fields.refuse(*member,
                    "is not for servers: \"write\" and \"read\" in [nodes] say what their clients do");
  const auto takes_writes = [&](NodeId node) {
    return requirements_of(scenario.programs, node).takes_writes;
  };
  if (clients.count && scenario.programs.owned &&
      std::ranges::none_of(std::views::iota(NodeId{0}, std::min(*clients.count, scenario.cluster.nodes)),
                           takes_writes))
    fields.refuse(*fields.find("count"), "is too small: none of the first nodes takes writes");
  if (scenario.programs.server) return clients;
  const auto workload = std::ranges::find(known.workloads, scenario.programs.workload, &KnownWorkload::name);
  if (clients.deltas.empty() || workload == known.workloads.end()) return clients;
  if (workload->max_distinct == 0)
    fields.refuse(*fields.find("deltas"), fmt::format("is for counters, not for \"{}\"", workload->name));
  else if (clients.deltas == "distinct" && scenario.publish.versions > workload->max_distinct)
    fields.refuse(
        *fields.find("deltas"),
        fmt::format("can be \"distinct\" for at most {} versions, not {}; lower \"versions\" in [publish]",
                    workload->max_distinct, scenario.publish.versions));
  return clients;
}

void check_programs(const Scenario& scenario, Fields& top, std::vector<InputProblem>& problems) {
  const Location& where = top.find("nodes")->node.where;
  if (scenario.cluster.nodes > kMaxProcesses)
    problems.push_back(
        {where, fmt::format("[nodes] starts one process for each node: at most {} nodes are possible, not {}",
                            kMaxProcesses, scenario.cluster.nodes)});
  const std::optional<Server>& server = scenario.programs.server;
  if (server && (server->one_process || server->one_host) &&
      server->port + scenario.cluster.nodes - 1 > 65'535)
    problems.push_back(
        {where, fmt::format("\"{}\" gives node {} port {}; the highest port is 65535",
                            server->one_host ? "one_host" : "one_process", scenario.cluster.nodes - 1,
                            server->port + scenario.cluster.nodes - 1)});
  const Member* publish = top.find("publish");
  if (publish == nullptr) return;
  for (const char* key : {"versions", "interval"})
    if (const Member* member = publish->node.table().find(key);
        member != nullptr && server && !server->write &&
        (scenario.publish.versions > 0 || member->key != "versions"))
      problems.push_back(
          {member->node.where, fmt::format("\"{}\" in [publish] needs \"write\" and \"read\" in "
                                           "[nodes]; \"length\" in [run] makes a run longer",
                                           key)});
  for (const char* key : {"fanout", "retry", "entries"})
    if (const Member* member = publish->node.table().find(key))
      problems.push_back(
          {member->node.where,
           fmt::format(
               "\"{}\" in [publish] does not apply to programs: a client sends each write once, to one node",
               key)});
}

void expect_of_programs(Scenario& scenario, const Registry& known, const Location& where) {
  if (known.zero_metrics == nullptr) return;
  for (const MetricSpec* metric : known.zero_metrics(scenario))
    if (expectation_on(metric->name, scenario) == nullptr) {
      Expectation& added = scenario.expectations.emplace_back(expectation_of_none(*metric));
      added.where = where;
      added.source = metric->is_optional ? Expectation::Source::optional : Expectation::Source::by_default;
    }
}

}  // namespace hearsay::scenario
