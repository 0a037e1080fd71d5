#include "history/node_lifecycles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/formatting.hpp"

namespace hearsay::history {

NodeLifecycles::NodeLifecycles(const scenario::Scenario& scenario, const ObservedVersions& observed,
                               const Arrivals& arrivals, const Outages& outages, SeesAlive sees_alive)
    : observed_(observed),
      arrivals_(arrivals),
      outages_(outages),
      sees_alive_(std::move(sees_alive)),
      period_of_members_(scenario::period_of_members(scenario)),
      is_durable_(scenario.programs.durable),
      expires_(scenario.programs.expires),
      are_owners_(scenario.programs.owned),
      lifecycles_(scenario.cluster.nodes),
      ends_(lifecycles_.size(), NodeChange{0, 0, NodeChange::Type::starts}),
      is_removed_(lifecycles_.size()),
      runs_(lifecycles_.size()),
      knows_(lifecycles_.size() * lifecycles_.size()) {}

void NodeLifecycles::observe(const HistoryEvent& record) {
  if (const auto* step = std::get_if<InstantEnd>(&record); step != nullptr && has_begun_) now_ = step->at;
  if (const auto* change = std::get_if<NodeChange>(&record)) take(*change);
  if (const auto* change = std::get_if<PhaseChange>(&record)) has_begun_ = change->phase >= Phase::load;
  if (const auto* sample = std::get_if<Sample>(&record); sample != nullptr && has_changes_) take(*sample);
  if (const auto* peer_view = std::get_if<ViewChange>(&record); peer_view != nullptr && has_begun_)
    take(*peer_view);
  if (const auto* arrival = std::get_if<Arrival>(&record))
    note_peer_contact(arrival->node, arrivals_.writer_of(arrival->version));
}

/// Records a change of a membership view. The view may have changed at any time since the previous poll, so a
/// death is backdated by one poll period. With `is_outdated`, the node knows only an earlier incarnation of
/// the peer, so it counts as never having known the current one.
void NodeLifecycles::take(const ViewChange& peer_view) {
  Knowledge& known = knows_[index_of(peer_view.node, peer_view.about)];
  if (!peer_view.is_alive) {
    known.unaware_until = peer_view.is_outdated
                              ? kBeforeAllTime
                              : std::min(known.unaware_until, peer_view.at - period_of_members_);
  } else if (runs_[peer_view.about]) {
    known.since = std::min(known.since, peer_view.at);
    trace(peer_view.node, peer_view.about);
    if (!sees_alive_(peer_view.about, peer_view.node)) return;
    note_peer_contact(peer_view.node, peer_view.about);
    note_peer_contact(peer_view.about, peer_view.node);
  }
}

bool NodeLifecycles::has_missed_restart(NodeId node, NodeId about, Tick at) const {
  const auto was_ready = [at](const Lifecycle& lifecycle) {
    return lifecycle.entered == kNever || lifecycle.entered <= at;
  };
  return at < knows_[index_of(node, about)].unaware_until && at >= lifecycles_[about].started &&
         was_ready(lifecycles_[node]) && was_ready(lifecycles_[about]);
}

void NodeLifecycles::take(const Sample& sample) {
  const Lifecycle& reader = lifecycles_[sample.node];
  for (const VersionIndex index : sample.versions) {
    const ObservedVersions::Write& write = observed_.write(index);
    if (write.node == sample.node) continue;
    const bool is_new = write.asked >= std::max(reader.started, lifecycles_[write.node].started);
    if (is_new) trace(sample.node, write.node);
    // A node that started with an empty disk can have got an older write only from a peer.
    if (is_new || reader.emptied == ends_[sample.node].at) note_peer_contact(sample.node, write.node);
  }
}

void NodeLifecycles::take(const NodeChange& change) {
  Lifecycle& lifecycle = lifecycles_[change.node];
  if (change.what == NodeChange::Type::starts) return start(change.node, change.at);
  lifecycle.has_been_ready |= change.what == NodeChange::Type::ready;
  if (change.goes_down()) lifecycle.has_finished = change.is_supervised_exit() && !change.is_restarted;
  if (change.is_supervised_exit() && !has_begun_) {
    runs_[change.node] = false;
    return;
  }
  lifecycle.has_gone_down |= change.goes_down() && !lifecycle.has_finished;
  lifecycle.has_lost_its_place |=
      change.moves || change.what == NodeChange::Type::wiped || change.what == NodeChange::Type::leaves;
  if (change.removes) lifecycles_[*change.removes].has_lost_its_place = true;
  if (change.what == NodeChange::Type::leaves) lifecycle.is_leaving = true;
  if (change.what == NodeChange::Type::joins || change.what == NodeChange::Type::joined)
    lifecycle.is_joining = change.what == NodeChange::Type::joins;
  if (change.what == NodeChange::Type::joined && lifecycle.entered != kNever) lifecycle.entered = change.at;
  if (change.what == NodeChange::Type::ready && lifecycle.entered == lifecycle.started)
    lifecycle.entered = change.at;
  if (change.removes) is_removed_[*change.removes] = true;
  if (change.removes && runs_[*change.removes] && !lifecycles_[*change.removes].may_stay_outside) {
    Lifecycle& removed = lifecycles_[*change.removes];
    removed.entered = change.at;
    removed.join_reason = fmt::format("was removed at {} while it ran", format_time(change.at));
    removed.may_stay_outside = has_changes_ = true;
    removed.must_regain_writes = removed.has_rejoined = false;
  }
  const bool is_back = change.what == NodeChange::Type::ready && ends_[change.node].is_killed();
  if (is_volatile() && (is_back || change.goes_down())) {
    last_gap_ = change.at;
    has_changes_ = true;
  }
  if (!change.goes_down()) return;
  ends_[change.node] = change;
  runs_[change.node] = lifecycle.is_leaving = lifecycle.is_joining = false;
  lifecycle.is_stopped_or_off = change.is_killed() && change.stop_mode != NodeChange::StopMode::kill;
  has_changes_ |= lifecycle.is_stopped_or_off;
  lifecycle.gave_up_joining =
      lifecycle.needs_join && lifecycle.entered != kNever && !lifecycle.has_peer_contact && change.exit &&
      change.exit->by == ProcessExit::Cause::status && !change.exit->is_panic &&
      !change.is_supervised_exit() && !outages_.faults_that_dropped(change.node, lifecycle.started).empty();
}

void NodeLifecycles::start(NodeId node, Tick now) {
  Lifecycle& lifecycle = lifecycles_[node];
  const NodeChange& end = ends_[node];
  const bool is_late = !std::exchange(lifecycle.has_joined, true);
  runs_[node] = true;
  lifecycle.has_finished = false;
  if (!has_begun_) return;
  const bool is_wiped = end.what == NodeChange::Type::wiped;
  const bool is_emptied = is_wiped && (end.stop_mode != NodeChange::StopMode::kill || end.moves);
  const bool was_removed = is_removed_[node];
  is_removed_[node] = false;
  lifecycle.needs_join =
      is_late || is_wiped || was_removed || std::exchange(lifecycle.gave_up_joining, false);
  lifecycle.started = now;
  lifecycle.is_stopped_or_off = lifecycle.has_peer_contact = lifecycle.has_rejoined = false;
  const bool keeps_its_place =
      !is_late && !is_emptied && !end.moves && !was_removed && !lifecycle.may_stay_outside;
  for (NodeId other = 0; other < lifecycles_.size(); ++other) {
    knows_[index_of(other, node)] = {
        .unaware_until = keeps_its_place && sees_alive_(other, node) ? kNever : kBeforeAllTime};
    knows_[index_of(node, other)] = {};
  }
  if (is_emptied) lifecycle.emptied = end.at;

  const std::string join_reason =
      is_late       ? "joined"
      : end.moves   ? std::string("came back at a new address") + (is_emptied ? " with an empty disk" : "")
      : is_emptied  ? "came back with an empty disk"
      : was_removed ? "was removed, and came back"
      : is_durable_ ? ""
                    : "came back";
  if (join_reason.empty() && (lifecycle.entered == kNever || !lifecycle.needs_join)) return;
  if (!join_reason.empty() && (!lifecycle.may_stay_outside || end.moves || is_emptied))
    lifecycle.join_reason = fmt::format("{} at {}", join_reason, format_time(now));
  lifecycle.entered = now;
  const bool is_new_member = is_late || was_removed || !is_durable_;
  lifecycle.must_regain_writes = !is_new_member && (lifecycle.must_regain_writes || is_emptied);
  if (is_new_member) lifecycle.member_since = now;
  lifecycle.may_miss_earlier_writes |= is_new_member || is_emptied;
  lifecycle.may_stay_outside |= end.moves || is_emptied;
  has_changes_ = true;
}

}  // namespace hearsay::history
