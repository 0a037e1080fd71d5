#include "checks/membership_views.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "history/views.hpp"

namespace hearsay::checks {

// ---- Changes of the true state.

void MembershipViews::restarted(NodeId node, Tick now) {
  Node& own = nodes_[node];
  if (own.is_absent) {
    own = {.is_paused = own.is_paused, .joined = now, .is_new = true};
    return end_merge(now);
  }
  own.left = kNever;
  if (std::exchange(own.is_awaited, false))
    break_off(node, own.killed, now, waits_.detections, waits_.detection);
  own.runs = true;
  for (NodeId other = 0; other < count(); ++other) {
    pair(other, node).returns.clear();
    pair(other, node).was_early = false;
  }
  healed(fmt::format("node {} restarted", node), now);
}

void MembershipViews::ready(NodeId node, Tick now) {
  nodes_[node].is_ready = true;
  if (has_begun_) nodes_[node].back = now;
  has_changed_ = true;
}

void MembershipViews::leaves(NodeId node, Tick now) {
  nodes_[node].left = now;
  nodes_[node].last_to_see = kInitiator;
  has_changed_ = true;
}

void MembershipViews::went_down(NodeId node, Tick now) {
  const Node before = nodes_[node];
  if (!has_begun_) {  // A restart before the load only resets the node.
    nodes_[node] = {};
    for (NodeId about = 0; about < count(); ++about) pair(node, about) = {};
    return;
  }
  if (before.is_new) break_off(node, before.joined, now, waits_.joins, waits_.join);
  nodes_[node] = {.runs = false,
                  .is_paused = before.is_paused,
                  .killed = now,
                  .is_awaited = true,
                  .last_to_see = before.is_leaving() ? before.last_to_see : kInitiator,
                  .left = std::min(before.left, now)};
  for (NodeId about = 0; about < count(); ++about) {
    could_return_ |= !are_partial_ && !pair(about, node).is_alive && pair(about, node).declared != kNever;
    pair(node, about).is_alive = false;
    pair(node, about).declared = kNever;
    pair(node, about).is_known = !has_incremental_reads_;
  }
  has_changed_ = true;
}

void MembershipViews::set_paused(NodeId node, bool is_paused, Tick now) {
  if (std::exchange(nodes_[node].is_paused, is_paused) == is_paused) return;
  if (is_paused) {
    nodes_[node].paused = now;
    nodes_[node].is_unnoticed = true;
    if (is_dead_to_all(node)) end_unnoticed_pause(node, now);
    ++cuts_and_pauses_;
    return end_merge(now);
  }
  --cuts_and_pauses_;
  end_unnoticed_pause(node, now);
  nodes_[node].back = now;
  healed(fmt::format("the pause of node {} ended", node), now);
}

void MembershipViews::end_unnoticed_pause(NodeId node, Tick now) {
  if (!std::exchange(nodes_[node].is_unnoticed, false) || are_partial_) return;
  const Duration time = now - nodes_[node].paused;
  if (time >= unnoticed_pauses_.max)
    longest_pause_ = nodes_[node].is_paused
                         ? ""
                         : fmt::format("no node noticed that node {} was paused from {} to {}", node,
                                       format_time(nodes_[node].paused), format_time(now));
  unnoticed_pauses_.add(time);
  unnoticed_long_pauses_.add(nodes_[node].is_paused || time >= kGrace ? time : 0);
}

/// Whether all peers that could notice a pause of `about` already see it as dead.
bool MembershipViews::is_dead_to_all(NodeId about) const {
  for (NodeId node = 0; node < count(); ++node)
    if (nodes_[node].watches() && !is_silent_[node] &&
        (pair(node, about).is_alive || !pair(node, about).is_known))
      return false;
  return true;
}

void MembershipViews::set_cut(NodeId one, NodeId other, bool is_cut, Tick now) {
  if (pair(one, other).is_cut == is_cut) return;
  pair(one, other).is_cut = pair(other, one).is_cut = is_cut;
  if (is_cut) {
    ++cuts_and_pauses_;
    return end_merge(now);
  }
  --cuts_and_pauses_;
  pair(one, other).healed = pair(other, one).healed = now;
  healed("the partition healed", now);
}

/// Begins to measure a merge: the time until all nodes see each other alive again. It does not begin while
/// some link is still cut or some node is still paused, since the nodes cannot all see each other before
/// then.
void MembershipViews::healed(const std::string& cause, Tick now) {
  end_merge(now);
  if (cuts_and_pauses_ == 0) merge_ = {.from = now, .cause = cause};
}

void MembershipViews::end_merge(Tick now) {
  has_changed_ = true;
  std::optional<Case> merge = std::exchange(merge_, std::nullopt);
  if (!merge || merge->from == now || (merge->until != kNever && has_unknown_view())) return;
  const bool is_broken_off = merge->until == kNever;
  merge->until = std::min(merge->until, now);
  add(*std::move(merge), is_broken_off, waits_.merges, waits_.merge);
}

/// Adds a wait to `times`, and keeps it in `longest` if it is the longest so far. An interrupted wait
/// (`is_broken_off`) is a censored observation: only a lower bound.
void MembershipViews::add(Case wait, bool is_broken_off, metrics::MetricStats& times,
                          std::optional<Case>& longest) {
  const Duration time = wait.time();
  if (is_broken_off) wait.node = kInitiator;
  if (!longest || time > std::max(times.max, times.max_censored)) longest = std::move(wait);
  is_broken_off ? times.censor(time) : times.add(time);
}

// ---- Changes of the views.

bool MembershipViews::is_tolerated(NodeId node, NodeId about, Tick now) const {
  const Pair& between = pair(node, about);
  return !nodes_[node].watches() || !nodes_[about].watches() || between.is_cut ||
         now < std::max({nodes_[node].back, nodes_[about].back, between.healed}) + kGrace;
}

void MembershipViews::update_view(NodeId node, NodeId about, bool is_alive, Tick now) {
  Pair& between = pair(node, about);
  const bool was_known = std::exchange(between.is_known, true);
  if (node == about || (std::exchange(between.is_alive, is_alive) == is_alive && was_known)) return;
  has_view_change_ = nodes_[about].is_stale = true;
  const bool missed_new_incarnation = std::exchange(between.misses_new_incarnation, false);
  if (!has_begun_ || (are_partial_ && !is_alive && nodes_[about].runs)) return;
  if (is_alive) {
    // An observer may have wrongly marked a live node as dead, and get the refutation only just after the
    // node really died. That does not count as a dead node coming back.
    constexpr Duration kToSpread = 2 * kSecond;
    const bool is_late_news =
        missed_new_incarnation || now - poll_period_ - kToSpread <= nodes_[about].killed;
    if (const bool is_early = between.declared < nodes_[about].left;
        !are_partial_ && !nodes_[about].runs && between.declared != kNever && !(is_early && is_late_news)) {
      between.returns.push_back(now);
      between.was_early |= is_early;
      ++returns_;
    }
    if (nodes_[about].is_new) nodes_[about].last_to_see = node;
    // This view was unknown until now, so the nodes cannot count as having converged any earlier.
    if (merge_ && !was_known && nodes_[about].runs) merge_->until = kNever;
    if (merge_ && merge_->until == kNever) merge_->node = node, merge_->about = about;
    return;
  }
  between.declared = now;
  could_return_ |= !are_partial_ && !nodes_[about].runs;
  ++deaths_;
  end_unnoticed_pause(about, now);
  nodes_[about].last_to_see = node;
  if (is_tolerated(node, about, now)) return;
  if (++false_deaths_ == 1) first_false_death_ = {node, about, now};
  if (const Tick step = std::max(nodes_[node].stepped, nodes_[about].stepped);
      now < step + kAfterStep && !death_after_step_)
    death_after_step_ = {node, about, step, now};
}

void MembershipViews::misses_new_incarnation(NodeId node, NodeId about, Tick now) {
  Pair& between = pair(node, about);
  between.is_alive = false;
  between.is_known = between.misses_new_incarnation = has_changed_ = true;
  if (has_begun_ && !are_partial_) between.declared = now;
}

void MembershipViews::update_self_view(NodeId node, bool is_alive, Tick now) {
  nodes_[node].evicted = is_alive ? kNever : has_begun_ ? now : 0;
  has_changed_ = true;
}

/// Whether `node` went down by itself too shortly before `end` for its peers to notice. After a fault, they
/// get the whole recovery period. After an exit, they must have had half of it, and at least `kGrace`.
bool MembershipViews::has_just_ended(NodeId node, Tick end, Tick fault_free_since) const {
  const auto ended = ended_.find(node);
  return ended != ended_.end() && ended->second > fault_free_since &&
         end - ended->second < std::max(kGrace, (end - fault_free_since) / 2);
}

bool MembershipViews::is_wrong(NodeId node, NodeId about) const {
  if (node == about || is_silent_[node] || nodes_[about].is_absent || nodes_[about].is_leaving())
    return false;
  if (are_partial_ && nodes_[about].runs) return is_apart_[about] && !is_apart_[node];
  return pair(node, about).is_known && pair(node, about).is_alive != nodes_[about].runs;
}

std::vector<NodeId> MembershipViews::wrong_about(NodeId about) const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < count(); ++node)
    if (nodes_[node].watches() && is_wrong(node, about)) nodes.push_back(node);
  return nodes;
}

/// Ends the wait for the death or the join of `about` to be noticed. Call this when all unpaused nodes have
/// the correct view of it. Returns false, and keeps waiting, if a paused node is still wrong. The time for
/// which that node is paused is not counted, but the time that it needs after its pause is.
bool MembershipViews::end_wait(NodeId about, Tick from, Tick now, metrics::MetricStats& times,
                               std::optional<Case>& longest) {
  std::optional<Case>& unpaused_wait = nodes_[about].unpaused_wait;
  Case wait = {nodes_[about].last_to_see, about, from, now};
  if (unpaused_wait && wait.node != kInitiator && wait.node != unpaused_wait->node) {
    const Node& last = nodes_[wait.node];
    wait.paused = std::clamp<Duration>(last.back - std::max(last.paused, from), 0, now - from);
  }
  if (!unpaused_wait || (wait.node != unpaused_wait->node && wait.time() > unpaused_wait->time()))
    unpaused_wait = wait;
  for (NodeId node = 0; node < count(); ++node)
    if (nodes_[node].is_ready && nodes_[node].is_paused && is_wrong(node, about)) return false;
  add(*std::exchange(unpaused_wait, std::nullopt), false, times, longest);
  return true;
}

/// Interrupts the wait for `about` to be noticed, because that node has restarted or gone down again.
void MembershipViews::break_off(NodeId about, Tick from, Tick now, metrics::MetricStats& times,
                                std::optional<Case>& longest) {
  const std::optional<Case> unpaused_wait = std::exchange(nodes_[about].unpaused_wait, std::nullopt);
  const bool has_ended = unpaused_wait && wrong_about(about).empty();
  add(has_ended ? *unpaused_wait : Case{kInitiator, about, from, now}, !has_ended, times, longest);
}

bool MembershipViews::has_unknown_view() const {
  for (NodeId node = 0; node < count() && !are_partial_; ++node)
    for (NodeId about = 0; about < count(); ++about)
      if (node != about && nodes_[node].watches() && !is_silent_[node] && nodes_[about].watches() &&
          !pair(node, about).is_known)
        return true;
  return false;
}

void MembershipViews::find_parts() {
  is_apart_ = history::apart_from_most(
      count(), [this](NodeId node) { return nodes_[node].runs; },
      [this](NodeId node, NodeId about) { return pair(node, about).is_alive; });
}

void MembershipViews::take_sample(Tick now) {
  const bool has_changed = std::exchange(has_changed_, false);
  if (!std::exchange(has_view_change_, false) && !has_changed) return;
  if (are_partial_) find_parts();
  const bool is_watched = std::ranges::any_of(nodes_, &Node::watches);
  bool all_see_all = true;
  bool all_are_correct = true;
  for (NodeId about = 0; about < count(); ++about) {
    Node& own = nodes_[about];
    if (std::exchange(own.is_stale, false) || has_changed || are_partial_)
      own.is_seen_correct = wrong_about(about).empty();
    const bool is_correct = own.is_seen_correct && (!own.runs || own.watches());
    all_are_correct &= is_correct && !has_evicted_itself(about);
    if (own.runs) all_see_all &= is_correct;
    if (is_correct && own.is_awaited)
      own.is_awaited = is_watched && !end_wait(about, own.killed, now, waits_.detections, waits_.detection);
    if (is_correct && own.is_new) own.is_new = !end_wait(about, own.joined, now, waits_.joins, waits_.join);
  }
  correct_since_ = all_are_correct ? std::min(correct_since_, now) : kNever;
  if (!merge_) return;
  if (all_see_all) merge_->until = std::min(merge_->until, now);
  // A view is wrong again soon after the fault, since an old suspicion has taken effect. So the nodes have
  // not converged yet.
  else if (now < merge_->from + kGrace)
    merge_->until = kNever;
}

Tick MembershipViews::settles() const {
  if (correct_since_ == kNever) return kNever;
  const Tick merged = merge_ ? merge_->from + kGrace : 0;
  if (std::ranges::all_of(nodes_, [](const Node& each) { return each.runs || each.is_absent; }))
    return merged;
  return std::max(merged, correct_since_ + (returns_ > 0 ? 3 : 1) * kGrace);
}

}  // namespace hearsay::checks
