#include "history/premises.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include "scenario/groups.hpp"

namespace hearsay::history {
namespace {

/// A delay or an outage up to this length is too short to trigger an election timeout.
constexpr Duration kBelowElectionTimeout = 100 * kMillisecond;

bool is_short_delay(const scenario::Fault& fault) {
  const scenario::FaultTraits traits = fault.traits();
  if (traits.delay == nullptr || fault.ramp) return false;
  const DurationModel& delay = *traits.delay;
  const Duration spread = delay.jitter > 0 ? delay.jitter : delay.mean;
  return delay.high <= kBelowElectionTimeout ||
         (delay.shape != DurationModel::Shape::uniform &&
          std::max(delay.low, delay.mean + 5 * spread) <= kBelowElectionTimeout);
}

/// Whether the selected nodes are known in advance, and not chosen at random or by role.
bool is_fixed(const scenario::Selector& nodes) {
  return !nodes.random() && nodes.kind != scenario::Selector::Kind::role;
}

bool has_fixed_links(const scenario::Fault& fault) {
  const auto are_fixed = [](const scenario::PartitionSides& sides) {
    return is_fixed(sides.a) && is_fixed(sides.b);
  };
  const auto sides = fault.traits().sides;
  return sides.empty() ? are_fixed({fault.from, fault.to}) : std::ranges::all_of(sides, are_fixed);
}

/// Whether `fault` affects either direction between two nodes. Requires `has_fixed_links(fault)`.
bool hits_link(const scenario::Fault& fault, NodeId one, NodeId other) {
  const auto hits = [&fault, pairs = fault.traits().sides](NodeId from, NodeId to) {
    if (pairs.empty()) return scenario::selects(fault.from, from) && scenario::selects(fault.to, to);
    return std::ranges::any_of(pairs, [=](const scenario::PartitionSides& sides) {
      return scenario::selects(sides.a, from) && scenario::selects(sides.b, to) &&
             !scenario::selects(sides.a, to);
    });
  };
  return one != other && (hits(one, other) || hits(other, one));
}

/// Whether `fault` affects none of the `deciders` (the nodes that take part in a failover) and no link
/// between them. `lost` has the voting nodes that the cluster has lost by now. The fault must also not have
/// cut one of them off from only some deciders: it may have been the leader then, and may have removed those
/// deciders from the cluster.
bool spares(const scenario::Fault& fault, const std::vector<NodeId>& deciders,
            const std::vector<NodeId>& lost, const NodeLifecycles& lifecycles) {
  if (const scenario::Selector* const nodes = fault.traits().nodes; !fault.is_on_messages)
    return fault.effect != scenario::Effect::requests && nodes != nullptr && is_fixed(*nodes) &&
           std::ranges::none_of(deciders, [&](NodeId node) { return scenario::selects(*nodes, node); });
  if (!has_fixed_links(fault)) return false;
  const auto links_hit = [&](NodeId node) {
    return std::ranges::count_if(deciders, [&](NodeId other) { return hits_link(fault, node, other); });
  };
  const auto may_drop_voters = [&](NodeId node) {
    const bool was_dead = !lifecycles.runs(node) && lifecycles.last_end(node).at <= fault.window.at;
    const bool is_isolated = links_hit(node) == std::ssize(deciders);
    return links_hit(node) > 0 && !was_dead && !is_isolated;
  };
  return std::ranges::all_of(deciders, [&](NodeId node) { return links_hit(node) == 0; }) &&
         std::ranges::none_of(lost, may_drop_voters);
}

/// Whether `fault` can keep a quorum from forming. Mild faults cannot: duplicates, sliced data, stray
/// connections, up to 10% of random loss or corruption, a short delay, and a single short outage.
bool can_block_quorum(const scenario::Fault& fault) {
  using scenario::Effect;
  if (scenario::names_initiator(fault)) return false;  // It hits only clients.
  const bool is_brief = fault.window.every == 0 && fault.window.length <= kBelowElectionTimeout;
  switch (fault.effect) {
    case Effect::copies:
    case Effect::settles:
    case Effect::slices:
    case Effect::connects:
      return false;
    case Effect::hinders_disks:
      return !is_brief || fault.traits().fails_calls;
    case Effect::delays:
    case Effect::reorders:
      return !is_short_delay(fault);
    case Effect::damages:
    case Effect::drops:
      return !is_brief && !((fault.is_uniform || fault.effect == Effect::damages) && !fault.ramp &&
                            fault.traits().probability.value_or(1) <= 0.1);
    case Effect::separates:
    case Effect::pauses:
      return !is_brief;
    default:
      return true;
  }
}

}  // namespace

std::optional<std::string> why_waived(const scenario::RequestSpec& invariant, NodeId node,
                                      const scenario::Scenario& scenario, const History& history) {
  const NodeLifecycles& lifecycles = history.lifecycles();
  const auto count = [&history](const scenario::Selector& among, const auto& is_such) {
    NodeId nodes = 0;
    for (NodeId each = 0; each < history.nodes(); ++each)
      nodes += scenario::selects(among, each) && is_such(each) ? 1U : 0U;
    return nodes;
  };
  const auto was_down = [&lifecycles](NodeId each) { return lifecycles.of(each).has_gone_down; };
  const auto is_lost = [&lifecycles](NodeId each) {
    return lifecycles.of(each).has_lost_its_place ||
           (lifecycles.of(each).has_gone_down && !lifecycles.runs(each));
  };
  // A selector may name only nodes that this cluster does not have. Such nodes were never lost, so nothing is
  // waived.
  for (const auto* needed : {&invariant.needs_any, &invariant.needs_quorum})
    if (*needed && count(**needed, [](NodeId) { return true; }) == 0) return std::nullopt;
  // The invariant is waived until the nodes that it needs have started. For example, Consul elects its first
  // leader only when all its voters have joined.
  const auto is_awaited = [&lifecycles](NodeId each) { return !lifecycles.of(each).has_joined; };
  for (const auto* needed : {&invariant.needs_all, &invariant.needs_any, &invariant.needs_quorum})
    if (*needed && count(**needed, is_awaited) > 0) return "a node that it needs has not joined yet";
  for (NodeId each = 0; invariant.needs_all && each < history.nodes(); ++each)
    if (scenario::selects(*invariant.needs_all, each) && was_down(each))
      return "it needs " + scenario::nodes_in_words(scenario.programs, {each}) + ", which has been down";
  if (invariant.needs_any && count(*invariant.needs_any, std::not_fn(was_down)) == 0)
    return "each node that could take over has been down";
  if (invariant.needs_quorum &&
      count(*invariant.needs_quorum, is_lost) >= count(*invariant.needs_quorum, std::not_fn(is_lost)))
    return "no quorum is left";
  if (invariant.needs_quorum && is_lost(node)) return "that node has lost its place in the cluster";
  if (!invariant.needs_any && !invariant.needs_quorum) return std::nullopt;

  // Enough nodes are left. But if one is lost, a second fault may have disqualified those that could take
  // over. For example, after a long partition Consul has removed a voter, and Redis Sentinel distrusts a
  // replica.
  std::vector<NodeId> lost;
  for (NodeId each = 0; each < history.nodes(); ++each)
    if (is_lost(each) && (!invariant.needs_quorum || scenario::selects(*invariant.needs_quorum, each)))
      lost.push_back(each);
  // The nodes that take part in a failover: the remaining voters, or all nodes with `needs_any`.
  std::vector<NodeId> deciders;
  for (NodeId each = 0; each < history.nodes(); ++each)
    if (invariant.needs_any || (scenario::selects(*invariant.needs_quorum, each) && !is_lost(each)))
      deciders.push_back(each);
  const auto may_unseat = [&](FaultId step) {
    if (std::ranges::any_of(lost, [&](NodeId each) { return lifecycles.last_end(each).by == step; }))
      return false;
    return step == kNoFault || (can_block_quorum(scenario.faults.at(step - 1U)) &&
                                !spares(scenario.faults.at(step - 1U), deciders, lost, lifecycles));
  };
  const bool has_other_faults = history.disturbances().last_change(may_unseat) != kBeforeAllTime;
  if (lost.empty() || !has_other_faults) return std::nullopt;
  return "a node is lost, and other faults may have unseated those that could take over";
}

}  // namespace hearsay::history
