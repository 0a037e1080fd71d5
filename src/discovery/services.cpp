#include "discovery/services.hpp"

#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {

scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node) {
  scenario::Table& nodes = tree.table_at("nodes");
  const scenario::Group* const group = scenario::group_of(read.programs, node);
  if (group == nullptr) return nodes;
  auto& groups = std::get<scenario::Array>(nodes.find("group")->node.value);
  return std::get<scenario::Table>(
      groups.at(static_cast<std::size_t>(group - read.programs.groups.data())).value);
}

std::vector<NodeId> nodes_with_images(const scenario::Scenario& read) {
  std::vector<NodeId> all;
  for (NodeId node = 0; node < read.cluster.nodes; ++node)
    if (scenario::server_of(read.programs, node).container) all.push_back(node);
  return all;
}

const scenario::Container& container_of(const scenario::Scenario& read, NodeId node) {
  return scenario::server_of(read.programs, node).container.value();
}

std::string name_of_service(const scenario::Scenario& read, NodeId node) {
  const scenario::Group* const group = scenario::group_of(read.programs, node);
  return group != nullptr && !group->name.empty() ? group->name : scenario::name_of_node(node);
}

std::string without_faults(const scenario::Table& tree) {
  scenario::Table fault_free;
  for (const char* const key : {"cluster", "nodes"})
    if (const scenario::Member* const member = tree.find(key)) fault_free.put(*member);
  for (const char* const key : {"logs", "coverage"}) fault_free.table_at("nodes").erase(key);
  return scenario::to_toml(fault_free);
}

bool talk_to_each_other(const std::vector<NodeId>& nodes, const Services& services) {
  for (const NodeId one : nodes)
    for (const NodeId other : nodes)
      if (one != other && services.at(one).senders.contains(other)) return true;
  return false;
}

std::set<NodeId> gossiping_nodes(const scenario::Scenario& read, const Services& services) {
  std::vector<NodeId> members = nodes_with_images(read);
  std::erase_if(members, [&](NodeId node) {
    return services.at(node).program.empty() || !scenario::server_of(read.programs, node).is_member;
  });
  std::set<NodeId> all;
  for (const NodeId one : members)
    for (const NodeId other : members)
      if (services[one].program == services[other].program && talk_to_each_other({one, other}, services))
        all.insert(one);
  return all;
}

}  // namespace hearsay::discovery
