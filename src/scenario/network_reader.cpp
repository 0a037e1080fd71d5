#include "scenario/network_reader.hpp"
#include "scenario/declared/tables.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>

namespace hearsay::scenario {
namespace {

constexpr std::size_t kMaxLatencyGroups = 100;

/// Reads one [[network.group]], which sets the latency between two sets of nodes. Its key `between` may list
/// several pairs of such sets, and each pair adds one entry to `groups`.
void read_group(Node& node, const ClusterNames& members, std::vector<LatencyGroup>& groups,
                std::vector<InputProblem>& problems) {
  Fields fields(std::get<Table>(node.value), node.where, " in [[network.group]]", problems);
  const auto& keys = declared<LatencyGroupKeys>();
  ValueType<Selector> side = keys.nodes.type({&members});
  std::vector<PartitionSides> all(1);
  DurationModel latency;
  const Member* between = fields.take(keys.between);
  if (between == nullptr) {
    side.allowed += "; or \"between\" with two of these";
    fields.require_as(keys.nodes, side, all.front().a);
    all.front().b = all.front().a;
  } else if (fields.take(keys.nodes) != nullptr) {
    fields.refuse(*between, "cannot be combined with \"nodes\": remove one of them");
  } else {
    fields.read(keys.between, all, {&members});
  }
  fields.require(keys.latency, latency);
  fields.finish();
  for (PartitionSides& two : all) groups.push_back({std::move(two.a), std::move(two.b), latency});
}

}  // namespace

NetworkConfig read_network(Fields fields, const ClusterNames& members, std::vector<InputProblem>& problems) {
  const auto& keys = declared<NetworkKeys>();
  NetworkConfig network;
  const Member* latency = fields.find("latency");
  network.where = latency == nullptr ? fields.where() : latency->node.where;
  fields.read(keys.latency, network.latency);
  const std::span<Node> groups = fields.tables(keys.group);
  if (groups.size() > kMaxLatencyGroups) {
    problems.push_back({groups[kMaxLatencyGroups].where, fmt::format("{} groups; a network has at most {}",
                                                                     groups.size(), kMaxLatencyGroups)});
  } else {
    for (Node& group : groups) read_group(group, members, network.groups, problems);
  }
  fields.finish();
  return network;
}

}  // namespace hearsay::scenario
