#include "history/required_writes.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::history {

bool RequiredWrites::is_owed(VersionIndex index) const {
  if (!lifecycles_.has_changes()) return true;
  const ObservedVersions::Write& write = observed_.write(index);
  if (write.asked < lifecycles_.owed_from()) return false;
  if (lifecycles_.are_owners()) return !is_orphan(index);
  for (NodeId node = 0; node < observed_.nodes(); ++node) {
    const ObservedVersions::Trail& trail = observed_.trail(index, node);
    const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(node);
    const bool is_emptied =
        lifecycle.emptied >= write.asked && (trail.kept == kNever || trail.kept <= lifecycle.emptied);
    if ((node == write.node || trail.had != kNever) && !lifecycle.is_given_up && !is_emptied) return true;
  }
  return false;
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
    if (observed_.is_acknowledged(index - 1) && !observed_.trail(index - 1, node).held && is_owed(index - 1))
      return true;
  return false;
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
  return {.symptoms = {metrics::Symptom::lack},
          .sides = {std::move(holders), std::move(lacking)},
          .is_repairable = !sources_of(index).empty()};
}

bool RequiredWrites::shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const {
  for (VersionIndex index = 0; index < observed_.versions(); ++index)
    if (const ObservedVersions::Write& write = observed_.write(index);
        write.node == writer && write.asked >= since && write.asked < until &&
        observed_.trail(index, reader).held)
      return true;
  return false;
}

/// Whether nothing at all has reached the newcomer, or has come from it. That must not be just the first
/// moments: clients wrote for some time, or after a version had passed the other way.
bool RequiredWrites::is_shut_out(NodeId newcomer, bool as_reader) const {
  constexpr Duration kToBeTakenIn = 10 * kSecond;
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(newcomer);
  Tick taken_in = lifecycle.has_trace ? lifecycle.entered + kToBeTakenIn : lifecycle.entered;
  Tick last_write = -1;
  for (VersionIndex index = 0; index < observed_.versions(); ++index) {
    const ObservedVersions::Write& write = observed_.write(index);
    if (write.asked < lifecycle.entered || !observed_.is_acknowledged(index)) continue;
    const bool is_that_way = (write.node == newcomer) != as_reader;
    if (is_that_way) last_write = write.asked;
    for (NodeId node = 0; node < observed_.nodes(); ++node) {
      const ObservedVersions::Trail& trail = observed_.trail(index, node);
      if ((node == newcomer) == (write.node == newcomer) || !trail.held) continue;
      if (is_that_way) return false;
      taken_in = std::min(taken_in, trail.seen);
    }
  }
  return last_write >= taken_in;
}

/// Nobody tells when a newcomer has become a member. It has once the writer believes the reader alive, or an
/// earlier version has passed between the two. `newcomer` is one of them.
bool RequiredWrites::is_older(VersionIndex index, NodeId reader, NodeId newcomer) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(newcomer);
  if (lifecycle.entered == kNever) return false;
  if (write.asked < lifecycle.entered)
    return newcomer == reader ? lifecycle.lacks_past : write.asked >= lifecycle.started;
  if (reader == write.node || lifecycles_.knows_since(write.node, reader) <= write.asked ||
      shows_any_of(reader, write.node, lifecycle.entered, write.asked))
    return false;
  return lifecycle.may_stay_outside ? shows_any_of(reader, write.node, write.asked, kNever)
                                    : !is_shut_out(newcomer, newcomer == reader);
}

LackingNodes RequiredWrites::of(VersionIndex index, const std::vector<NodeId>& among) const {
  LackingNodes lack = {observed_.lack_of(index, among)};
  if (!lifecycles_.has_changes() || (lack.sure.empty() && !lack.unsure)) return lack;
  if (!is_owed(index)) return {{.is_held = lack.is_held}, false};
  if (lifecycles_.are_owners()) return lack;  // a newcomer needs all that the owners serve
  const ObservedVersions::Write& write = observed_.write(index);
  if (lack.unsure && !observed_.holder(*lack.unsure).shows_all && lifecycles_.of(*lack.unsure).needs_join &&
      is_older(index, *lack.unsure, *lack.unsure))
    lack.sure.push_back(*std::exchange(lack.unsure, {}));
  std::erase_if(lack.sure, [&](NodeId node) {
    const bool is_late_reader = is_older(index, node, node);
    if (!is_late_reader && !is_older(index, node, write.node)) return false;
    if (write.asked >= observed_.holder(node).blind_until &&
        lifecycles_.has_missed_restart(write.node, node, write.asked)) {
      lack.unnoticed.push_back(node);
      return false;
    }
    lack.newcomer = is_late_reader ? node : write.node;
    lack.behind.push_back(node);
    return true;
  });
  return lack;
}

}  // namespace hearsay::history
