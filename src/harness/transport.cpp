#include "harness/transport.hpp"

#include <algorithm>
#include <array>
#include <numeric>

#include <fmt/format.h>

#include "checks/finding_kinds.hpp"

namespace hearsay::harness {

const TransportKind& transport_of(const scenario::Scenario& scenario) {
  static const std::array table = {maelstrom_transport(),
                                   server_transport()};  // Indexed by `scenario::Transport`.
  return table.at(static_cast<std::size_t>(scenario.programs.transport));
}

metrics::Finding flood_among_nodes(const std::string& what, const std::vector<std::uint64_t>& sent) {
  const auto max = std::ranges::max_element(sent);
  const auto node = static_cast<NodeId>(max - sent.begin());
  if (4 * *max > 3 * std::reduce(sent.begin(), sent.end()))
    return {.text = fmt::format("node {} floods the network: {} are in flight", node, what),
            .kind = checks::kFloodOfOne,
            .node = node};
  return {.text = fmt::format("the nodes flood each other: {} are in flight", what), .kind = checks::kFlood};
}

}  // namespace hearsay::harness
