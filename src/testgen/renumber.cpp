#include "testgen/renumber.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"
#include "scenario/types.hpp"

namespace hearsay::testgen {
namespace {

using Nodes = std::vector<NodeId>;

/// A callback that receives the nodes to which one value refers, and returns their replacements.
using Visit = std::function<Nodes(const Nodes& named)>;

void visit_selector(scenario::Selector& selector, const Visit& visit) {
  if (selector.of) {
    const Nodes owner = visit({*selector.of});
    // `kMaxNodes` is invalid, so a test case that refers to a removed node fails to load.
    selector.of = owner.empty() ? kMaxNodes : owner.front();
  }
  Nodes before;
  for (const auto [first, last] : selector.ranges)
    for (NodeId node = first; node <= last; ++node) before.push_back(node);
  if (before.empty()) return;
  if (const Nodes after = visit(before); after != before)
    selector.ranges = scenario::Selector::of_nodes(after).ranges;
}

/// Visits the nodes behind DNS names, and replaces each name with the corresponding name of the renumbered
/// node. Names that belong to no single node are unchanged.
void visit_names(std::vector<std::string>& names, NodeId nodes, const scenario::ProgramConfig& program,
                 const Visit& visit) {
  for (std::string& name : names)
    for (NodeId node = 0; node < nodes; ++node) {
      const std::vector<std::string> own = scenario::own_names_of(program, node);
      const auto sort = static_cast<std::size_t>(std::ranges::find(own, name) - own.begin());
      if (sort == own.size()) continue;
      const Nodes after = visit({node});
      const std::vector<std::string> others =
          scenario::own_names_of(program, after.empty() ? nodes : after.front());
      if (sort < others.size()) name = others[sort];
      break;
    }
}

void visit_step(TestStep& step, NodeId nodes, const scenario::ProgramConfig& program, const Visit& visit) {
  for (scenario::Selector* selector : scenario::selectors_in(step)) visit_selector(*selector, visit);
  if (step.when) visit_selector(step.when->on, visit);
  for (auto& [parameter, value] : step.parameters)
    if (auto* const names = std::get_if<std::vector<std::string>>(&value))
      visit_names(*names, nodes, program, visit);
}

/// Visits the key `nodes` of each `[[nodes.group]]`. Such a table gives some nodes their own configuration,
/// for example another release.
void visit_groups(TestCase& test, const Visit& visit) {
  const scenario::Node* const written = test.find("nodes", "group");
  if (written == nullptr) return;
  scenario::Array groups = written->array();
  const scenario::ClusterNames any;
  for (scenario::Node& group : groups) {
    scenario::Node& nodes = std::get<scenario::Table>(group.value).find("nodes")->node;
    scenario::ParsedValue<scenario::Selector> selector =
        scenario::selector(scenario::SelectorContext::nodes, any).read(nodes);
    if (!selector) continue;  // `nodes` is a name defined in `[cluster.groups]`, which `visit_sets` handles.
    visit_selector(*selector, visit);
    nodes = scenario::node_of(*selector);
  }
  test.set("nodes", "group", std::move(groups));
}

/// Visits the named sets of nodes that `[cluster.groups]` defines, and removes those that become empty. A set
/// that picks its nodes at random is limited to `max` nodes.
void visit_sets(TestCase& test, NodeId max, const Visit& visit) {
  const scenario::Node* const written = test.find("cluster", "groups");
  if (written == nullptr) return;
  scenario::Table sets;
  const scenario::ClusterNames any;
  for (scenario::Member set : written->table().members) {
    if (scenario::ParsedValue<scenario::Selector> selector =
            scenario::selector(scenario::SelectorContext::group, any).read(set.node)) {
      visit_selector(*selector, visit);
      selector->count = std::min(selector->count, max);
      if (selector->kind == scenario::Selector::Kind::ids && selector->ranges.empty()) continue;
      set.node = scenario::node_of(*selector);
    }
    sets.put(std::move(set));
  }
  sets.members.empty() ? test.erase("cluster", "groups") : test.set("cluster", "groups", std::move(sets));
}

/// Chooses the `count` nodes to keep, in this order of priority: the first node of each selector, then for
/// each step one node that it does not affect, then the first node of each named set in `[cluster.groups]`.
/// Steps list their nodes explicitly, so those sets matter only if another key, such as `publish.writers`,
/// may refer to them.
std::set<NodeId> nodes_to_keep(TestCase test, NodeId count, const scenario::ProgramConfig& program) {
  Nodes wanted;
  Nodes others;
  std::set<NodeId> named;
  const Visit note = [&](const Nodes& nodes) {
    wanted.push_back(nodes.front());
    named.insert_range(nodes);
    return nodes;
  };
  const auto note_other = [&] {
    NodeId other = 0;
    while (named.contains(other)) ++other;
    if (!named.empty() && other < test.nodes) others.push_back(other);
    named.clear();
  };
  for (TestStep& step : test.steps) visit_step(step, test.nodes, program, note), note_other();
  visit_groups(test, note), note_other();
  wanted.append_range(others);
  if (test.find("network", "group") != nullptr || test.find("nodes", "group") != nullptr ||
      test.find("nodes", "names") != nullptr || test.find("publish", "writers") != nullptr)
    visit_sets(test, test.nodes, note);
  std::set<NodeId> kept;
  for (const NodeId node : wanted)
    if (kept.size() < count) kept.insert(node);
  for (NodeId node = 0; kept.size() < count; ++node) kept.insert(node);
  return kept;
}

}  // namespace

void keep_nodes(TestCase& test, NodeId count, const scenario::ProgramConfig& program) {
  if (const std::uint32_t each = test.clients.value_or(0) / test.nodes; each > 0 && test.interval > 0)
    test.clients = each * count;
  const std::set<NodeId> kept = nodes_to_keep(test, count, program);
  const Visit renumber = [&](const Nodes& before) {
    Nodes after;
    for (const NodeId node : before)
      if (const auto place = kept.find(node); place != kept.end())
        after.push_back(static_cast<NodeId>(std::distance(kept.begin(), place)));
    return after;
  };
  for (TestStep& step : test.steps) visit_step(step, test.nodes, program, renumber);
  visit_groups(test, renumber);
  visit_sets(test, count, renumber);
  test.nodes = count;
}

}  // namespace hearsay::testgen
