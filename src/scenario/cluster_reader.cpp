#include "scenario/cluster_reader.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "scenario/declared/tables.hpp"

namespace hearsay::scenario {
namespace {

constexpr NodeId kUsualServers = 5;
constexpr std::size_t kMaxGroups = 100;

/// Returns why `name` is not a valid group name, or nothing if it is valid.
std::optional<std::string_view> refusal_of(std::string_view name) {
  if (!is_name(name)) return "must have a name of 1 to 64 letters, digits, spaces, - and _, such as \"edge\"";
  if (name == "initiator") return "cannot be called \"initiator\": the initiator belongs to no group";
  if (name.find_first_not_of("0123456789") == std::string_view::npos)
    return "cannot have a number as its name: a number selects a node";
  return std::nullopt;
}

/// Reads one entry of [cluster.groups]. If its selector is invalid, the group is still added, with no nodes,
/// so that references to it cause no further errors.
void read_group(Member& member, ClusterNames& members, std::vector<InputProblem>& problems) {
  const auto refuse = [&](const Location& where, std::string_view why) {
    problems.push_back({where, fmt::format("group {} in [cluster.groups] {}", quote(member.key), why)});
  };
  if (const std::optional<std::string_view> why = refusal_of(member.key)) return refuse(member.where, *why);
  ParsedValue<Selector> reading =
      read_with_respelling(selector(SelectorContext::group, members), member.node);
  if (!reading) refuse(member.node.where, reading.error().why);
  members.groups.emplace(member.key, reading.value_or(Selector{Selector::Kind::ids}));
}

void read_groups(Fields& fields, ClusterNames& members, std::vector<InputProblem>& problems) {
  Member* groups = fields.take(declared<ClusterKeys>().groups);
  if (groups == nullptr) return;
  Table* table = std::get_if<Table>(&groups->node.value);
  if (table == nullptr)
    return fields.refuse(
        *groups, fmt::format("must be a table, written [cluster.groups], not {}", describe(groups->node)));
  if (table->members.size() > kMaxGroups)
    return fields.refuse(
        *groups, fmt::format("has {} groups; at most {} are possible", table->members.size(), kMaxGroups));
  for (Member& member : table->members) read_group(member, members, problems);
}

}  // namespace

ClusterConfig read_cluster(Fields fields, ClusterNames& members, std::vector<InputProblem>& problems,
                           bool of_servers) {
  const auto& keys = declared<ClusterKeys>();
  ClusterConfig cluster;
  if (of_servers && fields.take(keys.nodes) == nullptr)
    members.nodes = cluster.nodes = kUsualServers;
  else if (fields.require(keys.nodes, cluster.nodes))
    members.nodes = cluster.nodes;
  const bool ports = fields.read(keys.start_port, cluster.start_port);
  const std::int64_t last = std::int64_t{cluster.start_port} + cluster.nodes - 1;
  if (ports && members.nodes && cluster.start_port != 0 && last > kHighestPort) {
    fields.refuse(*fields.find("start_port"), fmt::format("gives node {} port {}; the highest port is {}",
                                                          cluster.nodes - 1, last, kHighestPort));
  }
  std::string commit;
  if (fields.read(keys.commit, commit)) {
    cluster.commit = commit == "all" ? CommitRule::all : CommitRule::alive;
  }
  read_groups(fields, members, problems);
  fields.finish();
  return cluster;
}

}  // namespace hearsay::scenario
