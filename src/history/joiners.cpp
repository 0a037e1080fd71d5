#include "history/joiners.hpp"

#include <algorithm>

namespace hearsay::history {
namespace {

constexpr Duration kAdmissionTime = 10 * kSecond;

}  // namespace

// A joiner is a node that the others must admit anew, for example after a late start or a wipe. If the data
// is a set, the stored writes show when data first passed between two nodes. A key-value map overwrites that
// evidence, so there a joiner counts as a member once `kAdmissionTime` has passed.

bool Joiners::is_new_reader(VersionIndex index, NodeId reader) const {
  return observed_.write(index).key == 0 ? is_older(index, reader, reader) : is_recent(reader, index);
}

bool Joiners::has_new_writer(VersionIndex index, NodeId reader) const {
  const ObservedVersions::Write& write = observed_.write(index);
  if (write.node == reader) return false;
  if (write.key == 0) return is_older(index, reader, write.node);
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (lifecycles_.runs(node) && !is_recent(node, index) && observed_.trail(index, node).held) return false;
  return is_by_recent_node(index);
}

bool Joiners::was_seen_alive(VersionIndex index, NodeId reader) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const bool has_missed_restart = lifecycles_.has_missed_restart(write.node, reader, write.asked);
  if (write.key == 0) return has_missed_restart && write.asked >= observed_.holder(reader).unobserved_until;
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(reader);
  return !is_by_recent_node(index) && lifecycle.entered <= write.asked && !lifecycle.may_stay_outside &&
         (has_missed_restart || lifecycles_.knows_since(write.node, reader) <= write.asked);
}

bool Joiners::is_recent(NodeId node, VersionIndex index) const {
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(node);
  const Tick asked = observed_.write(index).asked;
  return lifecycle.entered != kNever && asked < lifecycle.entered + kAdmissionTime &&
         (lifecycle.may_miss_earlier_writes || asked >= lifecycle.started);
}

bool Joiners::is_by_recent_node(VersionIndex index) const {
  const ObservedVersions::Write& write = observed_.write(index);
  return is_recent(write.node, index) && write.asked >= lifecycles_.of(write.node).started;
}

/// Whether write `index` predates the membership of `joiner`, which is either `reader` or the writer. A
/// joiner is a member once the writer sees the reader alive, or once an earlier write has passed between the
/// two.
bool Joiners::is_older(VersionIndex index, NodeId reader, NodeId joiner) const {
  const ObservedVersions::Write& write = observed_.write(index);
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(joiner);
  if (lifecycle.entered == kNever) return false;
  if (write.asked < lifecycle.entered)
    return joiner == reader ? lifecycle.may_miss_earlier_writes : write.asked >= lifecycle.started;
  if (reader == write.node || lifecycles_.knows_since(write.node, reader) <= write.asked ||
      shows_any_of(reader, write.node, lifecycle.entered, write.asked))
    return false;
  return lifecycle.may_stay_outside ? shows_any_of(reader, write.node, write.asked, kNever)
                                    : !is_never_admitted(joiner, joiner == reader);
}

/// Whether the cluster has never admitted `joiner`. With `as_reader`, that means that no write has reached
/// it. Without, it means that none of its writes has reached another node. Writes in the first moments after
/// the join prove nothing. So clients must also have written after the joiner had time to be admitted, or
/// after a write had passed in the opposite direction.
bool Joiners::is_never_admitted(NodeId joiner, bool as_reader) const {
  const NodeLifecycles::Lifecycle& lifecycle = lifecycles_.of(joiner);
  Tick taken_in = lifecycle.has_peer_contact ? lifecycle.entered + kAdmissionTime : lifecycle.entered;
  Tick last_write = -1;
  for (VersionIndex index = 0; index < observed_.versions(); ++index) {
    const ObservedVersions::Write& write = observed_.write(index);
    if (write.asked < lifecycle.entered || !observed_.is_acknowledged(index)) continue;
    const bool matches_direction = (write.node == joiner) != as_reader;
    if (matches_direction) last_write = write.asked;
    for (NodeId node = 0; node < observed_.nodes(); ++node) {
      const ObservedVersions::Trail& trail = observed_.trail(index, node);
      if ((node == joiner) == (write.node == joiner) || !trail.held) continue;
      if (matches_direction) return false;
      taken_in = std::min(taken_in, trail.seen);
    }
  }
  return last_write >= taken_in;
}

bool Joiners::shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const {
  for (VersionIndex index = 0; index < observed_.versions(); ++index)
    if (const ObservedVersions::Write& write = observed_.write(index);
        write.node == writer && write.asked >= since && write.asked < until &&
        observed_.trail(index, reader).held)
      return true;
  return false;
}

}  // namespace hearsay::history
