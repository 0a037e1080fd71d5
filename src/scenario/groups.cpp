#include "scenario/groups.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "scenario/placeholders.hpp"

namespace hearsay::scenario {

bool selects(const Selector& fixed, NodeId node) {
  return fixed.kind == Selector::Kind::all || std::ranges::any_of(fixed.ranges, [node](NodeRange range) {
           return range.first <= node && node <= range.last;
         });
}

const Group* group_of(const ProgramConfig& programs, NodeId node) {
  for (const Group& group : programs.groups)
    if (programs.groups_differ && selects(group.nodes, node)) return &group;
  return nullptr;
}

const Server& server_of(const ProgramConfig& programs, NodeId node) {
  const Group* const group = group_of(programs, node);
  return (group != nullptr     ? group->server
          : programs.ungrouped ? programs.ungrouped
                               : programs.server)
      .value();
}

std::vector<const Server*> servers_in(const ProgramConfig& programs) {
  if (!programs.server) return {};
  std::vector all = {programs.ungrouped ? &*programs.ungrouped : &*programs.server};
  for (const Group& group : programs.groups)
    if (group.server) all.push_back(&*group.server);
  return all;
}

bool has_jobs(const ProgramConfig& programs) {
  return std::ranges::any_of(servers_in(programs), [](const Server* each) { return is_job(*each); });
}

std::vector<NodeId> targets_among(const ProgramConfig& programs, NodeId nodes) {
  std::vector<NodeId> all(nodes);
  std::iota(all.begin(), all.end(), NodeId{0});
  std::vector<NodeId> some = all;
  std::erase_if(some,
                [&](NodeId node) { return programs.server && !is_under_test(server_of(programs, node)); });
  return some.size() < 2 ? all : some;
}

std::map<std::string, std::vector<NodeId>> clusters_among(const ProgramConfig& programs, NodeId nodes) {
  std::map<std::string, std::vector<NodeId>> all;
  for (const NodeId node : targets_among(programs, nodes))
    all[programs.server ? cluster_of(server_of(programs, node)) : ""].push_back(node);
  return all;
}

std::string nodes_in_words(const ProgramConfig& programs, const std::set<NodeId>& nodes) {
  std::string text = nodes.size() == 1 ? "node " : "nodes ";
  for (const NodeId node : nodes) {
    text += (node == *nodes.begin() ? "" : ", ") + std::to_string(node);
    if (const Group* const group = group_of(programs, node);
        group != nullptr && !group->name.empty() && has_containers(programs))
      text += " (" + group->name + ')';
  }
  return text;
}

bool has_fixed_addresses(const ProgramConfig& programs) {
  return std::ranges::any_of(servers_in(programs), [](const Server* each) {
    return each->one_host || (each->container && each->container->address);
  });
}

bool has_spare_addresses(const ProgramConfig& programs, NodeId nodes) {
  return !has_fixed_addresses(programs) && (!programs.subnet || programs.subnet->capacity() >= 2 * nodes);
}

const Values& values_of(const ProgramConfig& programs, NodeId node) {
  const Group* const group = group_of(programs, node);
  return group != nullptr ? group->values : programs.values;
}

/// {address} and {dir} are filled with "?", so that a host name which uses them fails validation.
std::string hostname_of(const ProgramConfig& programs, NodeId node) {
  if (!programs.server || server_of(programs, node).hostname.empty()) return name_of_node(node);
  const Server& server = server_of(programs, node);
  const auto unknown = [](NodeId) { return "?"; };
  return filled(server.hostname, {values_of(programs, node), &server, node + 1, node, unknown, 0, unknown});
}

std::vector<std::string> own_names_of(const ProgramConfig& programs, NodeId node) {
  std::vector<std::string> all = {hostname_of(programs, node)};
  const auto add = [&](const std::string& name) {
    if (!std::ranges::contains(all, name)) all.push_back(name);
  };
  if (!has_containers(programs)) add(name_of_node(node));
  for (const auto& [name, nodes] : programs.names)
    if (nodes.ranges == std::vector<NodeRange>{{node, node}}) add(name);
  return all;
}

NodeRequirements requirements_of(const ProgramConfig& programs, NodeId node) {
  if (!programs.server) return {};
  const Server& server = server_of(programs, node);
  const auto question = [&](NodeId each) {
    return server_of(programs, each).agree.transform([](const RequestSpec& request) {
      return std::tuple(request.text, request.body, request.match, request.json, request.jq);
    });
  };
  NodeId alike = 0;
  while (question(alike) != question(node)) ++alike;
  return {.is_member = server.is_member,
          .reports_members = server.members.has_value(),
          .holds_versions = server.read.has_value(),
          .takes_writes = is_asked(programs, &Server::write, node, [](NodeId) { return true; }),
          .agrees_with = server.agree ? alike : kInitiator};
}

}  // namespace hearsay::scenario
