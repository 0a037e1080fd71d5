#include "harness/transport.hpp"

#include <algorithm>
#include <array>
#include <numeric>

#include <fmt/format.h>

#include "checks/flaws.hpp"

namespace hearsay::harness {

const TransportKind& transport_of(const scenario::Scenario& scenario) {
  static const std::array table = {lines(), packets()};  // in the order of scenario::Transport
  return table.at(static_cast<std::size_t>(scenario.programs.transport));
}

metrics::Finding flood_among_nodes(const std::string& what, const std::vector<std::uint64_t>& sent) {
  const auto most = std::ranges::max_element(sent);
  const auto node = static_cast<NodeId>(most - sent.begin());
  if (4 * *most > 3 * std::reduce(sent.begin(), sent.end()))
    return {.text = fmt::format("node {} floods the network: {} are on their way", node, what),
            .flaw = checks::kFloodOfOne,
            .node = node};
  return {.text = fmt::format("the nodes flood each other: {} are on their way", what),
          .flaw = checks::kFlood};
}

}  // namespace hearsay::harness
