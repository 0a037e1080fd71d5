#include "history/debts.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::history {

bool Debts::is_owed(Slot slot) const {
  if (!lives_.has_changes()) return true;
  const Holdings::Write& write = holdings_.write(slot);
  if (write.asked < lives_.owed_from()) return false;
  if (lives_.are_owners()) return !is_orphan(slot);
  for (NodeId node = 0; node < holdings_.nodes(); ++node) {
    const Holdings::Trail& trail = holdings_.trail(slot, node);
    const Lives::Life& life = lives_.of(node);
    const bool is_emptied =
        life.emptied >= write.asked && (trail.kept == kNever || trail.kept <= life.emptied);
    if ((node == write.node || trail.had != kNever) && !life.is_given_up && !is_emptied) return true;
  }
  return false;
}

bool Debts::is_orphan(Slot slot) const {
  const Holdings::Write& write = holdings_.write(slot);
  const NodeChange& end = lives_.last_end(write.node);
  return lives_.are_owners() && end.goes_down() && end.at >= write.asked &&
         !(lives_.runs(write.node) && holdings_.trail(slot, write.node).held);
}

bool Debts::lacks_any(NodeId node, Tick since) const {
  if (!holdings_.lacks_any(node, since)) return false;
  if (!lives_.has_changes()) return true;
  for (Slot slot = holdings_.versions(); slot > 0 && holdings_.write(slot - 1).asked >= since; --slot)
    if (holdings_.is_acknowledged(slot - 1) && !holdings_.trail(slot - 1, node).held && is_owed(slot - 1))
      return true;
  return false;
}

bool Debts::has_reached(Slot slot, const std::vector<NodeId>& nodes) const {
  return std::ranges::all_of(nodes, [&](NodeId node) { return holdings_.trail(slot, node).seen != kNever; });
}

std::vector<NodeId> Debts::sources_of(Slot slot) const {
  std::vector<NodeId> sources;
  for (NodeId node = 0; node < holdings_.nodes(); ++node)
    if (lives_.runs(node) && holdings_.is_shown_since_kill(slot, node)) sources.push_back(node);
  return sources;
}

metrics::Scope Debts::scope_of(Slot slot, std::vector<NodeId> lacking) const {
  std::vector<NodeId> holders;
  for (NodeId node = 0; node < holdings_.nodes(); ++node)
    if (node == holdings_.write(slot).node || holdings_.trail(slot, node).had != kNever)
      holders.push_back(node);
  return {.symptoms = {metrics::Symptom::lack},
          .sides = {std::move(holders), std::move(lacking)},
          .is_repairable = !sources_of(slot).empty()};
}

bool Debts::shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const {
  for (Slot slot = 0; slot < holdings_.versions(); ++slot)
    if (const Holdings::Write& write = holdings_.write(slot); write.node == writer && write.asked >= since &&
                                                              write.asked < until &&
                                                              holdings_.trail(slot, reader).held)
      return true;
  return false;
}

/// Whether nothing at all has reached the newcomer, or has come from it. That must not be just the first
/// moments: clients wrote for some time, or after a version had passed the other way.
bool Debts::is_shut_out(NodeId newcomer, bool as_reader) const {
  constexpr Duration kToBeTakenIn = 10 * kSecond;
  const Lives::Life& life = lives_.of(newcomer);
  Tick taken_in = life.has_trace ? life.entered + kToBeTakenIn : life.entered;
  Tick last_write = -1;
  for (Slot slot = 0; slot < holdings_.versions(); ++slot) {
    const Holdings::Write& write = holdings_.write(slot);
    if (write.asked < life.entered || !holdings_.is_acknowledged(slot)) continue;
    const bool is_that_way = (write.node == newcomer) != as_reader;
    if (is_that_way) last_write = write.asked;
    for (NodeId node = 0; node < holdings_.nodes(); ++node) {
      const Holdings::Trail& trail = holdings_.trail(slot, node);
      if ((node == newcomer) == (write.node == newcomer) || !trail.held) continue;
      if (is_that_way) return false;
      taken_in = std::min(taken_in, trail.seen);
    }
  }
  return last_write >= taken_in;
}

/// Nobody tells when a newcomer has become a member. It has once the writer believes the reader alive, or an
/// earlier version has passed between the two. `newcomer` is one of them.
bool Debts::is_older(Slot slot, NodeId reader, NodeId newcomer) const {
  const Holdings::Write& write = holdings_.write(slot);
  const Lives::Life& life = lives_.of(newcomer);
  if (life.entered == kNever) return false;
  if (write.asked < life.entered) return newcomer == reader ? life.lacks_past : write.asked >= life.started;
  if (reader == write.node || lives_.knows_since(write.node, reader) <= write.asked ||
      shows_any_of(reader, write.node, life.entered, write.asked))
    return false;
  return life.may_stay_outside ? shows_any_of(reader, write.node, write.asked, kNever)
                               : !is_shut_out(newcomer, newcomer == reader);
}

Debt Debts::of(Slot slot, const std::vector<NodeId>& among) const {
  Debt debt = {holdings_.lack_of(slot, among)};
  if (!lives_.has_changes() || (debt.sure.empty() && !debt.unsure)) return debt;
  if (!is_owed(slot)) return {{.is_held = debt.is_held}, false};
  if (lives_.are_owners()) return debt;  // a newcomer needs all that the owners serve
  const Holdings::Write& write = holdings_.write(slot);
  if (debt.unsure && !holdings_.holder(*debt.unsure).shows_all && lives_.of(*debt.unsure).needs_join &&
      is_older(slot, *debt.unsure, *debt.unsure))
    debt.sure.push_back(*std::exchange(debt.unsure, {}));
  std::erase_if(debt.sure, [&](NodeId node) {
    const bool is_late_reader = is_older(slot, node, node);
    if (!is_late_reader && !is_older(slot, node, write.node)) return false;
    if (write.asked >= holdings_.holder(node).blind_until &&
        lives_.has_missed_restart(write.node, node, write.asked)) {
      debt.unnoticed.push_back(node);
      return false;
    }
    debt.newcomer = is_late_reader ? node : write.node;
    debt.behind.push_back(node);
    return true;
  });
  return debt;
}

}  // namespace hearsay::history
