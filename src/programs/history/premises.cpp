#include "programs/history/premises.hpp"

#include <functional>
#include <set>

#include "scenario/groups.hpp"

namespace hearsay::history {
namespace {

bool is_mild_loss(const scenario::Fault& fault) {
  return fault.drops_uniformly() && fault.has("probability") && !fault.ramp &&
         fault.get<double>("probability") <= 0.1;
}

}  // namespace

std::string why_waived(const scenario::Ask& invariant, NodeId node, const scenario::Scenario& scenario,
                       const History& history) {
  const Lives& lives = history.lives();
  const auto count = [&history](const scenario::Selector& among, const auto& is_such) {
    NodeId nodes = 0;
    for (NodeId each = 0; each < history.nodes(); ++each)
      nodes += scenario::selects(among, each) && is_such(each) ? 1U : 0U;
    return nodes;
  };
  const auto was_down = [&lives](NodeId each) { return lives.of(each).has_gone_down; };
  const auto is_lost = [&lives](NodeId each) {
    return lives.of(each).has_lost_its_place || (lives.of(each).has_gone_down && !lives.runs(each));
  };
  // Consul elects its first leader only when all its voters have joined.
  const auto is_awaited = [&lives](NodeId each) { return !lives.of(each).has_joined; };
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
  if (!invariant.needs_any && !invariant.needs_quorum) return "";

  // After a long partition, Consul has dropped a voter, and Sentinel distrusts a replica.
  std::set<Fate> losses;
  for (NodeId each = 0; each < history.nodes(); ++each)
    if (is_lost(each) && (!invariant.needs_quorum || scenario::selects(*invariant.needs_quorum, each)))
      losses.insert(lives.last_end(each).by);
  const auto may_unseat = [&](Fate step) {
    return !losses.contains(step) && (step == kGoesOn || !is_mild_loss(scenario.faults.at(step - 1U)));
  };
  const bool has_other_faults = history.disturbances().last_change(may_unseat) != kEver;
  return !losses.empty() && has_other_faults
             ? "a node is lost, and other faults may have unseated those that could take over"
             : "";
}

}  // namespace hearsay::history
