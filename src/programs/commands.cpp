#include "programs/commands.hpp"

#include "faults/selection.hpp"

namespace hearsay::programs {

std::string first_command(const scenario::Scenario& scenario, NodeId node) {
  const scenario::Fault nothing = {};
  faults::Context context = faults::context_of(nothing, scenario.seed, scenario.cluster.nodes);
  for (const scenario::Group& group : scenario.programs.groups) {
    context.key = context.key.with("group");  // each draws its own nodes
    if (faults::Selection(group.nodes, context, "nodes").matches(node, 0)) return group.command;
  }
  return scenario.programs.command;
}

}  // namespace hearsay::programs
