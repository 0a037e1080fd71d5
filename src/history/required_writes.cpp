#include "history/required_writes.hpp"

#include <algorithm>
#include <utility>

#include "history/joiners.hpp"

namespace hearsay::history {

bool RequiredWrites::is_missing_any(NodeId node, Tick since) const {
  const ObservedVersions::Holder& holder = observed_.holder(node);
  if (holder.acknowledged == observed_.acknowledged() &&
      (holder.reads_are_complete || lifecycles_.of(node).started == 0))
    return false;
  for (VersionIndex index = observed_.versions(); index > 0 && observed_.write(index - 1).asked >= since;
       --index)
    if (observed_.is_acknowledged(index - 1) && !facts_of(index - 1).is_shown(node) &&
        requirement_of(index - 1, node) != Requirement::none &&
        requirement_of(index - 1, node) != Requirement::unknown)
      return true;
  return false;
}

NodesMissingWrite RequiredWrites::of(VersionIndex index, const std::vector<NodeId>& among) const {
  const Joiners joiners(observed_, lifecycles_);
  NodesMissingWrite missing_data;
  for (const NodeId node : among) {
    const bool is_held = observed_.trail(index, node).held;
    missing_data.is_held |= is_held || observed_.write(index).asked < observed_.holder(node).unobserved_until;
    if (facts_of(index).is_shown(node)) continue;
    const Requirement requirement = requirement_of(index, node);
    if (requirement == Requirement::show) missing_data.unshown.push_back(node);
    if (is_held) continue;
    missing_data.is_counted = is_counted(index);
    if (requirement == Requirement::have) missing_data.sure.push_back(node);
    if (requirement == Requirement::unknown || requirement == Requirement::show) missing_data.unsure = node;
    if (requirement == Requirement::refill) missing_data.to_refill.push_back(node);
    if (requirement != Requirement::refill && requirement != Requirement::catch_up) continue;
    missing_data.behind.push_back(node);
    missing_data.joiner = joiners.is_new_reader(index, node) ? node : observed_.write(index).node;
  }
  return missing_data;
}

std::vector<NodeId> RequiredWrites::bound_among(VersionIndex index, std::vector<NodeId> nodes) const {
  std::erase_if(nodes, [&](NodeId node) { return requirement_of(index, node) == Requirement::none; });
  return nodes;
}

bool RequiredWrites::has_reached(VersionIndex index, const std::vector<NodeId>& nodes) const {
  return std::ranges::all_of(nodes, [&](NodeId node) { return observed_.trail(index, node).seen != kNever; });
}

std::vector<NodeId> RequiredWrites::sources_of(VersionIndex index) const {
  std::vector<NodeId> sources;
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (facts_of(index).is_source(node)) sources.push_back(node);
  return sources;
}

metrics::FindingScope RequiredWrites::scope_of(VersionIndex index, std::vector<NodeId> missing) const {
  std::vector<NodeId> holders;
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (node == observed_.write(index).node || observed_.trail(index, node).had != kNever)
      holders.push_back(node);
  const metrics::FindingScope::Predates later = predates(index, missing);
  return {.symptoms = {metrics::Symptom::missing_data},
          .sides = {std::move(holders), std::move(missing)},
          .is_repairable = !sources_of(index).empty(),
          .predates = later};
}

metrics::FindingScope::Predates RequiredWrites::predates(VersionIndex index,
                                                         const std::vector<NodeId>& missing) const {
  using enum metrics::FindingScope::Predates;
  std::optional<metrics::FindingScope::Predates> common;
  for (const NodeId node : missing)
    if (const WriteRule& rule = rule_for(facts_of(index), node); rule.requirement != Requirement::none)
      common = common.value_or(rule.predates) == rule.predates ? rule.predates : nothing;
  return common.value_or(predates_end(index) ? end : nothing);
}

}  // namespace hearsay::history
