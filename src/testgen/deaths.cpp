#include "testgen/deaths.hpp"

#include <algorithm>
#include <vector>

#include "faults/selection.hpp"
#include "scenario/groups.hpp"

namespace hearsay::testgen {

std::set<NodeId> deaths_in(const TestCase& test) {
  std::set<NodeId> dead;
  for (const TestStep& step : test.steps) {
    if (!step.is_death() || step.traits().nodes == nullptr) continue;
    const scenario::Selector& selector = *step.traits().nodes;
    if (selector.kind == scenario::Selector::Kind::role) continue;
    for (const NodeId node :
         faults::NodeSelection(selector, faults::context_of(step, test.seed, test.nodes), "nodes").nodes(0))
      dead.insert(node);
  }
  return dead;
}

std::optional<std::string> lost_group(const scenario::ProgramConfig& program, NodeId nodes,
                                      const std::set<NodeId>& dead) {
  for (NodeId waiter = 0; program.server && waiter < nodes; ++waiter)
    for (const std::string& name : scenario::server_of(program, waiter).after) {
      std::vector<NodeId> group;
      for (NodeId node = 0; node < nodes; ++node)
        if (scenario::selects(program.names.at(name), node)) group.push_back(node);
      if (!group.empty() && std::ranges::includes(dead, group)) return name;
    }
  return {};
}

}  // namespace hearsay::testgen
