#include "scenario/apart.hpp"

#include <map>
#include <memory>
#include <string>

namespace hearsay::scenario {
namespace {

/// Returns, for the name of each `RandomGroup` (a named set of random nodes), the nodes that its draw must
/// avoid: those on the other side of each pair in `opposites`. If two random groups face each other, only the
/// one whose name sorts later avoids the other, so that no two draws depend on each other.
std::map<std::string, std::vector<Avoided>> avoided_by_groups(const std::vector<PartitionSides>& opposites) {
  std::map<std::string, std::vector<Selector>> opposed;
  for (const auto& [a, b] : opposites) {
    for (const RandomGroup& group : a.groups) opposed[group.name].push_back(b);
    for (const RandomGroup& group : b.groups) opposed[group.name].push_back(a);
  }
  std::map<std::string, std::vector<Avoided>> all;
  for (auto& [name, others] : opposed)
    for (Selector& other : others) {
      std::erase_if(other.groups, [&own = name](const RandomGroup& group) { return group.name >= own; });
      for (RandomGroup& group : other.groups) group.avoids = all[group.name];
      if (other.kind == Selector::Kind::ids) all[name].push_back({std::make_shared<const Selector>(other)});
    }
  return all;
}

}  // namespace

void make_draws_disjoint(std::vector<Fault>& faults) {
  std::vector<PartitionSides> opposites;
  std::vector<std::pair<std::string, Selector*>> joins;
  for (Fault& fault : faults) {
    if (const auto* const sides = fault.find<std::vector<PartitionSides>>("between"))
      opposites.append_range(*sides);
    if (fault.effect != Effect::joins || !fault.has("nodes")) continue;
    auto& nodes = std::get<Selector>(fault.parameters.at("nodes"));
    for (const auto& earlier : joins) opposites.push_back({*earlier.second, nodes});
    joins.emplace_back(fault.name, &nodes);
  }
  auto avoided = avoided_by_groups(opposites);
  for (Fault& fault : faults) {
    std::vector<Selector*> selectors = selectors_in(fault);
    if (fault.when) selectors.push_back(&fault.when->on);
    for (Selector* selector : selectors)
      for (RandomGroup& group : selector->groups) group.avoids = avoided[group.name];
  }
  for (std::size_t own = 0; own < joins.size(); ++own)
    for (std::size_t other = 0; other < joins.size(); ++other)
      if (const auto& [name, nodes] = joins[other];
          joins[own].second->drawn_anew() && (other < own || !nodes->drawn_anew()))
        joins[own].second->avoids.push_back({std::make_shared<const Selector>(*nodes), name});
}

}  // namespace hearsay::scenario
