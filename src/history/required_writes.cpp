#include "history/required_writes.hpp"

#include <algorithm>
#include <utility>

#include "history/newcomers.hpp"

namespace hearsay::history {

Duty RequiredWrites::duty_of(VersionIndex index, NodeId node) const {
  if (!lifecycles_.has_changes()) return Duty::have;
  if (!is_owed(index)) return Duty::none;
  // A new member of a registry needs all that the owners serve.
  if (lifecycles_.are_owners()) return must_refill(index, node) ? Duty::refill : Duty::have;
  const Newcomers newcomers(observed_, lifecycles_);
  const bool were_strangers =
      newcomers.were_strangers(index, node) && !newcomers.was_believed_in(index, node);
  if (predates_end(index))
    return has_stayed_up(node, observed_.write(index).asked) && !were_strangers ? Duty::have : Duty::none;
  if (!were_strangers) return Duty::have;
  return must_refill(index, node) && !newcomers.has_new_writer(index, node) ? Duty::refill : Duty::catch_up;
}

bool RequiredWrites::is_owed(VersionIndex index) const {
  if (!lifecycles_.has_changes()) return true;
  if (observed_.write(index).asked < lifecycles_.expired_before()) return false;
  if (lifecycles_.are_owners()) return !is_orphan(index);
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (is_keeper(index, node)) return true;
  return false;
}

bool RequiredWrites::is_keeper(VersionIndex index, NodeId node) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const ObservedVersions::Trail& trail = observed_.trail(index, node);
  if (node != write.node && trail.had == kNever) return false;
  if (predates_end(index)) return has_stayed_up(node, write.asked);
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(node);
  const bool is_emptied =
      lifecycle.emptied >= write.asked && (trail.kept == kNever || trail.kept <= lifecycle.emptied);
  return !lifecycle.is_given_up && !is_emptied;
}

bool RequiredWrites::has_stayed_up(NodeId node, Tick since) const {
  return lifecycles_.runs(node) && lifecycles_.of(node).started <= since;
}

/// A log cannot show what a node got before anybody followed it.
bool RequiredWrites::must_refill(VersionIndex index, NodeId node) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(node);
  return lifecycle.owes_past &&
         write.asked >= std::max(lifecycle.member_since, observed_.holder(node).blind_until) &&
         (!lifecycles_.are_owners() || write.asked < lifecycle.entered) &&
         (write.key != 0 || !sources_of(index).empty());
}

bool RequiredWrites::is_orphan(VersionIndex index) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const NodeChange& end = lifecycles_.last_end(write.node);
  return lifecycles_.are_owners() && end.goes_down() && end.at >= write.asked &&
         !(lifecycles_.runs(write.node) && observed_.trail(index, write.node).held);
}

bool RequiredWrites::lacks_any(NodeId node, Tick since) const {
  if (!observed_.lacks_any(node, since)) return false;
  if (!lifecycles_.has_changes()) return true;
  for (VersionIndex index = observed_.versions(); index > 0 && observed_.write(index - 1).asked >= since;
       --index)
    if (observed_.is_acknowledged(index - 1) && !observed_.trail(index - 1, node).held &&
        (predates_end(index - 1)
             ? has_stayed_up(node, observed_.write(index - 1).asked) && duty_of(index - 1, node) != Duty::none
             : is_owed(index - 1)))
      return true;
  return false;
}

LackingNodes RequiredWrites::of(VersionIndex index, const std::vector<NodeId>& among) const {
  LackingNodes lack = {observed_.lack_of(index, among)};
  if (!lifecycles_.has_changes() || (lack.sure.empty() && !lack.unsure)) return lack;
  lack.is_counted = is_counted(index);
  if (!lack.is_counted) lack.is_held |= std::exchange(lack.unsure, {}).has_value();
  if (lifecycles_.are_owners() && lack.is_counted) return lack;
  const Newcomers newcomers(observed_, lifecycles_);
  // A new member that has never logged an older write gets a warning.
  if (lack.unsure && !observed_.holder(*lack.unsure).shows_all && lifecycles_.of(*lack.unsure).needs_join &&
      newcomers.is_new_reader(index, *lack.unsure))
    lack.sure.push_back(*std::exchange(lack.unsure, {}));
  for (const NodeId node : std::exchange(lack.sure, {})) {
    const Duty duty = duty_of(index, node);
    if (duty == Duty::have) lack.sure.push_back(node);
    if (duty == Duty::refill) lack.to_refill.push_back(node);
    if (duty != Duty::refill && duty != Duty::catch_up) continue;
    lack.behind.push_back(node);
    lack.newcomer = newcomers.is_new_reader(index, node) ? node : observed_.write(index).node;
  }
  return lack;
}

std::vector<NodeId> RequiredWrites::bound_among(VersionIndex index, std::vector<NodeId> nodes) const {
  std::erase_if(nodes, [&](NodeId node) { return duty_of(index, node) == Duty::none; });
  return nodes;
}

bool RequiredWrites::has_reached(VersionIndex index, const std::vector<NodeId>& nodes) const {
  return std::ranges::all_of(nodes, [&](NodeId node) { return observed_.trail(index, node).seen != kNever; });
}

std::vector<NodeId> RequiredWrites::sources_of(VersionIndex index) const {
  std::vector<NodeId> sources;
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (lifecycles_.runs(node) && observed_.is_shown_since_kill(index, node)) sources.push_back(node);
  return sources;
}

metrics::FindingScope RequiredWrites::scope_of(VersionIndex index, std::vector<NodeId> lacking) const {
  std::vector<NodeId> holders;
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (node == observed_.write(index).node || observed_.trail(index, node).had != kNever)
      holders.push_back(node);
  const metrics::FindingScope::Predates later = predates(index, lacking);
  return {.symptoms = {metrics::Symptom::lack},
          .sides = {std::move(holders), std::move(lacking)},
          .is_repairable = !sources_of(index).empty(),
          .predates = later};
}

metrics::FindingScope::Predates RequiredWrites::predates(VersionIndex index,
                                                         const std::vector<NodeId>& lacking) const {
  using enum metrics::FindingScope::Predates;
  if (predates_end(index)) return end;
  const auto refills = [&](NodeId node) { return duty_of(index, node) == Duty::refill; };
  return !lacking.empty() && std::ranges::all_of(lacking, refills) ? wipe : nothing;
}

}  // namespace hearsay::history
