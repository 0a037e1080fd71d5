#include "scenario/group_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/container_reader.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/groups.hpp"
#include "scenario/server_reader.hpp"
#include "scenario/values_reader.hpp"

namespace hearsay::scenario {
namespace {

/// Appends the entries of `env` to `environment` as NAME=value. Numbers and booleans become strings in the
/// tree, so that saved and compared scenarios show exactly what the node gets.
void read_environment(Fields& fields, std::vector<std::string>& environment) {
  const DeclaredKey& key = declared<NodesKeys>().env;
  Member* const member = fields.take(key);
  if (member == nullptr) return;
  auto* const table = std::get_if<Table>(&member->node.value);
  const auto is_valid = [](const Member& variable) {
    return (variable.node.is<Text>() || text_of_value(variable.node)) && !variable.key.empty() &&
           !variable.key.contains('=');
  };
  if (table == nullptr || !std::ranges::all_of(table->members, is_valid))
    return fields.refuse(*member, "must be " + key.allowed({}).text);
  for (Member& variable : table->members) {
    if (!variable.node.is<Text>())
      variable.node.value = Text{text_of_value(variable.node).value(), variable.node.where};
    environment.push_back(variable.key + "=" + variable.node.text());
  }
}

bool is_false(const Member& member) { return member.node.is_false(); }

/// Returns the keys of `group` merged over those of `nodes`. The value `false` removes an inherited key or
/// table entry.
Table merged_with_group(Table nodes, Table group) {
  nodes.erase("group");
  nodes.erase("after");
  for (Member& member : group.members) {
    const bool is_section = member.key == "actions" || is_merged_by_key(member.key);
    Member* const inherited = nodes.find(member.key);
    auto* const own = std::get_if<Table>(&member.node.value);
    if (is_false(member) && inherited != nullptr && !inherited->node.is<bool>()) {
      nodes.erase(member.key);
    } else if (is_section && own != nullptr && inherited != nullptr && inherited->node.is<Table>()) {
      auto& entries = std::get<Table>(inherited->node.value);
      for (Member& entry : own->members)
        is_false(entry) && member.key != "values" && member.key != "container"
            ? entries.erase(entry.key)
            : entries.put(std::move(entry));
    } else if (!is_false(member) || member.key == "member") {
      if (member.key == "env" && own != nullptr) std::erase_if(own->members, is_false);
      nodes.put(std::move(member));
    }
  }
  return nodes;
}

class GroupsReader {
 public:
  GroupsReader(Fields& nodes, const Table& table, ClusterNames& members, ProgramConfig& programs,
               std::vector<InputProblem>& problems)
      : nodes_(nodes), table_(table), members_(members), programs_(programs), problems_(problems) {}

  void read() {
    const std::span<Node> all = nodes_.tables(declared<NodesKeys>().group);
    const Member* const member = nodes_.find("group");
    if (all.size() > kMaxProcesses)
      return nodes_.refuse(*member,
                           fmt::format("has {} groups; at most {} are possible", all.size(), kMaxProcesses));
    if (!all.empty() && programs_.server && programs_.server->one_process)
      return nodes_.refuse(*member, "cannot be combined with \"one_process\": all nodes share one command");
    programs_.groups_differ = std::ranges::any_of(all, [](const Node& group) {
      return std::ranges::any_of(group.table().members, [](const Member& each) {
        return each.key != "nodes" && each.key != "command";
      });
    });
    // Stops if [nodes] has errors. Each group inherits the keys of [nodes], and would report those errors
    // again.
    if (programs_.groups_differ && !problems_.empty()) return;
    for (Node& node : all) programs_.groups_differ ? read_group(node) : read_command(node);
    if (!programs_.server) return;
    if (programs_.groups_differ) programs_.ungrouped = programs_.server;
    if (problems_.empty()) order(all);
  }

 private:
  // Reads a group in a description whose groups set only `nodes` and `command`.
  void read_command(Node& node) {
    Fields fields(std::get<Table>(node.value), node.where, " in [[nodes.group]]", problems_);
    Group& group = programs_.groups.emplace_back();
    fields.require(keys_.nodes, group.nodes, {&members_});
    fields.require(declared<NodesKeys>().command, group.command);
    fields.finish();
  }

  void read_group(Node& node) {
    Table& own = std::get<Table>(node.value);
    Table merged = merged_with_group(table_, own);
    Fields fields(merged, node.where, " in [[nodes.group]]", problems_);
    Group group = read_service(fields, has_images(table_), problems_);
    if (programs_.server) {
      group.server = read_server(fields, true, false, problems_);
      group.server->one_host = programs_.server->one_host;
      if (const Member* read = own.find("read"); read != nullptr && is_false(*read))
        holds_nothing(group, own);
      if (const Member* write = own.find("write"); write != nullptr && is_false(*write))
        group.server->refuses_writes = true;
    }
    if (!fields.require(keys_.nodes, group.nodes, {&members_}))
      group.nodes = {Selector::Kind::ids};
    else if (group.nodes.random())
      fields.refuse(*fields.find("nodes"),
                    "must be fixed nodes, since groups differ in more than \"command\"");
    programs_.groups.push_back(std::move(group));
    if (fields.read(keys_.name, programs_.groups.back().name)) add_name(fields);
    for (const Member& each : own.members)
      if (!fields.is_known(each.key) && nodes_.is_known(each.key))
        fields.refuse(each, "cannot differ between nodes; write it in [nodes]");
      // `merged_with_group` has dropped the key if its value is `false`. Putting it back lets `finish` report
      // it as unknown.
      else if (!fields.is_known(each.key))
        merged.put(each);
    for (const std::string_view key : nodes_.known()) fields.ignore(key);
    fields.finish();
  }

  /// Applies `read = false` to a group: its nodes are not read. They also get no writes, unless the group has
  /// its own `write`.
  static void holds_nothing(Group& group, const Table& own) {
    Server& server = group.server.value();
    server.refuses_reads = true;
    if (own.find("write") != nullptr) return;
    server.refuses_writes = true;
    server.write.reset();
    server.erase.reset();
  }

  /// Registers the name of the group that was read last. The name selects those of the group's nodes that
  /// belong to no earlier group.
  void add_name(Fields& fields) {
    const Group& group = programs_.groups.back();
    Selector own = {Selector::Kind::ids};
    for (NodeId node = 0; node < std::min(members_.nodes.value_or(0), kMaxProcesses); ++node) {
      if (group_of(programs_, node) != &group) continue;
      if (own.ranges.empty() || own.ranges.back().last + 1 != node) own.ranges.push_back({node, node});
      own.ranges.back().last = node;
    }
    const Member& name = *fields.find("name");
    const std::string& written = name.node.text();
    const auto is_same = [&](const auto& each) { return lower_case(each.first) == group.name; };
    if (group.name == "initiator")
      fields.refuse(name, "cannot be \"initiator\": the initiator belongs to no group");
    else if (std::ranges::any_of(members_.groups, is_same))
      fields.refuse(name, fmt::format("is {}, but another group has that name, here or in [cluster.groups]",
                                      quote(written)));
    else if (own.ranges.empty() && problems_.empty())
      fields.refuse(name,
                    "stands for no node: earlier groups have all its nodes, and the first group counts");
    members_.groups.emplace(written, own);
    programs_.names.emplace(group.name, own);
  }

  /// Checks the keys `after`, which list the groups that must be ready before a node starts, for unknown
  /// names and cycles. A group without its own `after` inherits that of [nodes], unless the group is among
  /// those that [nodes] waits for.
  void order(std::span<const Node> tables) {
    const std::vector<std::string>& of_others = programs_.server.value().after;
    std::set<const Group*> awaited;
    if (const Member* after = nodes_.find("after")) follow(of_others, *after, {}, awaited);
    for (std::size_t i = 0; i < tables.size() && programs_.groups_differ; ++i) {
      Group& group = programs_.groups[i];
      std::set<const Group*> seen;
      if (const Member* after = tables[i].table().find("after"); after != nullptr && problems_.empty())
        follow(group.server.value().after, *after, {group.name}, seen);
      else if (!awaited.contains(&group))
        group.server.value().after = of_others;
    }
  }

  /// Adds the groups in `names` to `awaited`, with all groups that they wait for transitively. `chain` is the
  /// path of group names that led here, for cycle detection.
  void follow(const std::vector<std::string>& names, const Member& after, std::vector<std::string> chain,
              std::set<const Group*>& awaited) {
    const auto refuse = [&](const std::string& why) {
      if (problems_.empty()) problems_.push_back({after.node.where, "\"after\" " + why});
    };
    for (const std::string& name : names) {
      const auto group = std::ranges::find(programs_.groups, name, &Group::name);
      if (group == programs_.groups.end())
        return refuse(fmt::format("leads to {}, but no [[nodes.group]] has that \"name\"", quote(name)));
      if (std::ranges::contains(chain, name))
        return refuse(fmt::format("makes groups wait for each other: {} waits for {}",
                                  fmt::join(std::ranges::find(chain, name), chain.end(), " waits for "),
                                  name));
      chain.push_back(name);
      if (awaited.insert(&*group).second) follow(group->server.value().after, after, chain, awaited);
      chain.pop_back();
    }
  }

  const NodeGroupKeys& keys_ = declared<NodeGroupKeys>();
  Fields& nodes_;
  const Table& table_;
  ClusterNames& members_;
  ProgramConfig& programs_;
  std::vector<InputProblem>& problems_;
};

/// If the groups override more than `command`, sets `programs.server` to the union of the requests of all
/// nodes.
void merge_group_requests(ProgramConfig& programs, NodeId nodes) {
  if (!programs.ungrouped) return;
  Server all = {.port = programs.ungrouped->port, .one_host = programs.ungrouped->one_host};
  for (NodeId node = 0; node < nodes; ++node) {
    const Server& own = server_of(programs, node);
    for (const auto& [key, ask] : kSingleRequests)
      if (!(all.*ask)) all.*ask = own.*ask;
    if (!all.container) all.container = own.container;
    for (const auto requests : {&Server::actions, &Server::roles, &Server::invariants})
      (all.*requests).insert_range((own.*requests));
  }
  programs.server = std::move(all);
}

}  // namespace

Group read_service(Fields& fields, bool has_image, std::vector<InputProblem>& problems) {
  Group service;
  if (has_image) service.command = kOwnArguments;
  has_image ? fields.read(declared<NodesKeys>().command, service.command)
            : fields.require(declared<NodesKeys>().command, service.command);
  fields.read(declared<NodesKeys>().dir, service.directory);
  read_environment(fields, service.environment);
  service.values = read_values(fields, problems);
  return service;
}

void read_node_groups(Fields& nodes, const Table& table, ClusterNames& members, ProgramConfig& programs,
                      std::vector<InputProblem>& problems) {
  GroupsReader(nodes, table, members, programs, problems).read();
}

void complete_servers(ProgramConfig& programs, NodeId nodes, const Location& where,
                      std::vector<InputProblem>& problems) {
  nodes = std::min(nodes, kMaxProcesses);
  std::vector all = {programs.ungrouped ? &*programs.ungrouped : &programs.server.value()};
  for (Group& group : programs.groups)
    if (group.server) all.push_back(&*group.server);
  merge_group_requests(programs, nodes);
  const Server before = programs.server.value();
  for (Server* server : all) add_default_requests(*server, before, where);
  merge_group_requests(programs, nodes);
  const bool is_map = has_key(programs.server.value().write, programs.values);
  for (Server* server : all) read_map(*server, is_map, programs.values, problems);
  merge_group_requests(programs, nodes);
  programs.workload = is_map ? kWorkloadOfMaps : kWorkloadOfServers;
  if (const Server& whole = programs.server.value(); problems.empty() && nodes > 0) {
    if (whole.write.has_value() != whole.read.has_value())
      problems.push_back(
          {where, fmt::format("some nodes have \"{}\", so some must have \"{}\"",
                              whole.write ? "write" : "read", whole.write ? "read" : "write")});
    else if (std::ranges::any_of(all, [&whole](const Server* each) {
               return each->write && generates_own_writes(*each) != generates_own_writes(whole);
             }))
      problems.push_back({where, R"(either each "write" has "log", or none)"});
    else if (!whole.write && !has_other_checks(whole))
      problems.push_back(
          {where, R"(no node has "read", "members", "agree" or an invariant: nothing is checked)"});
  }
}

}  // namespace hearsay::scenario
