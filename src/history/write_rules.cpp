#include "history/write_rules.hpp"

#include <algorithm>
#include <array>

#include "history/joiners.hpp"

namespace hearsay::history {
namespace {

bool is_any_node(const WriteFacts& facts, auto is_such) {
  for (NodeId node = 0; node < facts.observed.nodes(); ++node)
    if (is_such(node)) return true;
  return false;
}

Joiners joiners_in(const WriteFacts& facts) { return {facts.observed, facts.lifecycles}; }

bool has_stayed_up(const WriteFacts& facts, NodeId node) {
  return facts.lifecycles.runs(node) && facts.lifecycles.of(node).started <= facts.write().asked;
}

bool were_not_yet_members(const WriteFacts& facts, NodeId node) {
  return joiners_in(facts).were_not_yet_members(facts.index, node) &&
         !joiners_in(facts).was_seen_alive(facts.index, node);
}

/// Whether reads cannot tell if `node` has the write now. A log or a subscription shows only what a node
/// receives while Hearsay follows it.
bool is_hidden(const WriteFacts& facts, NodeId node) {
  const ObservedVersions::Holder& holder = facts.observed.holder(node);
  return facts.write().key == 0 && !facts.is_shown(node) &&
         (facts.observed.trail(facts.index, node).held || facts.write().asked < holder.unobserved_until);
}

bool must_get_past(const NodeLifecycles::Lifecycle& lifecycle) {
  return lifecycle.must_regain_writes && lifecycle.has_rejoined;
}

/// Whether `node` lost its disk, must get the write back, and can get it from a peer.
bool can_refill(const WriteFacts& facts, NodeId node) {
  const NodeLifecycles::Lifecycle& lifecycle = facts.lifecycles.of(node);
  return lifecycle.must_regain_writes &&
         facts.write().asked >=
             std::max(lifecycle.member_since, facts.observed.holder(node).unobserved_until) &&
         (facts.write().key != 0 || is_any_node(facts, [&](NodeId other) { return facts.is_source(other); }));
}

// ---- The conditions of the rules in `kWriteRules`.

bool expired(const WriteFacts& facts, NodeId /*node*/) { return facts.has_expired(); }

bool no_keeper(const WriteFacts& facts, NodeId /*node*/) { return !facts.has_keeper(); }

/// Matches if the node has dropped a write that it had shown since its latest start. No restart explains
/// that.
bool showed_it(const WriteFacts& facts, NodeId node) {
  const ObservedVersions::Trail& trail = facts.observed.trail(facts.index, node);
  return facts.predates_end() && !trail.held && trail.kept != kNever &&
         trail.kept >= facts.lifecycles.of(node).started;
}

/// Matches if writes belong to the nodes that accepted them (`owned = true`), and the node has lost its disk
/// since the write.
bool lost_its_copy(const WriteFacts& facts, NodeId node) {
  return facts.lifecycles.are_owners() && facts.write().asked < facts.lifecycles.of(node).entered &&
         can_refill(facts, node);
}

bool owned(const WriteFacts& facts, NodeId /*node*/) { return facts.lifecycles.are_owners(); }

bool lost_its_memory(const WriteFacts& facts, NodeId node) {
  return facts.predates_end() && (!has_stayed_up(facts, node) || were_not_yet_members(facts, node));
}

bool lost_its_disk(const WriteFacts& facts, NodeId node) {
  return can_refill(facts, node) && were_not_yet_members(facts, node) &&
         !joiners_in(facts).has_new_writer(facts.index, node);
}

/// Matches if the node or the writer was not yet a member at the time of the write. Normally, reads must also
/// be able to tell that the node is missing the write. The exception is a new member that Hearsay observes
/// through its log: that log is complete from the node's start, so an older write that is not in it is really
/// missing.
bool joined_later(const WriteFacts& facts, NodeId node) {
  const NodeLifecycles::Lifecycle& lifecycle = facts.lifecycles.of(node);
  return were_not_yet_members(facts, node) &&
         (!is_hidden(facts, node) || (lifecycle.needs_join && !must_get_past(lifecycle) &&
                                      joiners_in(facts).is_new_reader(facts.index, node)));
}

/// Matches if the node is new or wiped and has not rejoined, and its log or subscription began too late to
/// show the write.
bool not_followed_yet(const WriteFacts& facts, NodeId node) {
  const NodeLifecycles::Lifecycle& lifecycle = facts.lifecycles.of(node);
  return is_hidden(facts, node) && lifecycle.may_miss_earlier_writes &&
         lifecycle.entered >= lifecycle.started && !must_get_past(lifecycle);
}

/// Matches if a node that went down may have been needed to relay the write. A control run in which no node
/// goes down then decides whether a missing write is a bug.
bool may_need_a_relay(const WriteFacts& facts, NodeId /*node*/) { return facts.predates_end(); }

bool member(const WriteFacts& /*facts*/, NodeId /*node*/) { return true; }

using Predates = metrics::FindingScope::Predates;

constexpr auto kWriteRules = std::to_array<WriteRule>({
    {"expired", expired, Requirement::none},
    {"no_keeper", no_keeper, Requirement::none},
    {"showed_it", showed_it, Requirement::have},
    {"lost_its_copy", lost_its_copy, Requirement::have, Predates::wipe},
    {"owned", owned, Requirement::have},
    {"lost_its_memory", lost_its_memory, Requirement::none},
    {"lost_its_disk", lost_its_disk, Requirement::refill, Predates::wipe},
    {"joined_later", joined_later, Requirement::catch_up},
    {"not_followed_yet", not_followed_yet, Requirement::unknown},
    {"cannot_be_seen", is_hidden, Requirement::show},
    {"may_need_a_relay", may_need_a_relay, Requirement::have, Predates::end},
    {"member", member, Requirement::have},
});

}  // namespace

bool WriteFacts::is_orphan() const {
  const NodeId owner = write().node;
  const NodeChange& end = lifecycles.last_end(owner);
  return lifecycles.are_owners() && end.goes_down() && end.at >= write().asked &&
         !(lifecycles.runs(owner) && observed.trail(index, owner).held);
}

bool WriteFacts::has_keeper() const {
  if (lifecycles.are_owners()) return !is_orphan();
  const auto keeps = [this](NodeId node) {
    const ObservedVersions::Trail& trail = observed.trail(index, node);
    if (node != write().node && trail.had == kNever) return false;
    if (predates_end()) return has_stayed_up(*this, node);
    const NodeLifecycles::Lifecycle& lifecycle = lifecycles.of(node);
    const bool is_emptied =
        lifecycle.emptied >= write().asked && (trail.kept == kNever || trail.kept <= lifecycle.emptied);
    return !lifecycle.is_stopped_or_off && !is_emptied;
  };
  return keeps(write().node) || is_any_node(*this, keeps);
}

const WriteRule& rule_for(const WriteFacts& facts, NodeId node) {
  return *std::ranges::find_if(kWriteRules, [&](const WriteRule& rule) { return rule.fits(facts, node); });
}

}  // namespace hearsay::history
