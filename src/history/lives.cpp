#include "history/lives.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/shown.hpp"

namespace hearsay::history {

Lives::Lives(const scenario::Scenario& scenario, const Holdings& holdings, const Outages& outages,
             BelievesAlive believes_alive)
    : holdings_(holdings),
      outages_(outages),
      believes_alive_(std::move(believes_alive)),
      period_of_members_(scenario::period_of_members(scenario)),
      is_durable_(scenario.programs.durable),
      expires_(scenario.programs.expires),
      are_owners_(scenario.programs.owned),
      lives_(scenario.cluster.nodes),
      ends_(lives_.size(), NodeChange{0, 0, NodeChange::What::starts}),
      is_removed_(lives_.size()),
      runs_(lives_.size()),
      knows_(lives_.size() * lives_.size()) {}

void Lives::observe(const Record& record) {
  if (const auto* step = std::get_if<Step>(&record); step != nullptr && has_begun_) now_ = step->at;
  if (const auto* change = std::get_if<NodeChange>(&record)) take(*change);
  if (const auto* change = std::get_if<PhaseChange>(&record)) has_begun_ = change->phase >= Phase::load;
  if (const auto* sample = std::get_if<Sample>(&record); sample != nullptr && has_changes_) take(*sample);
  if (const auto* belief = std::get_if<Belief>(&record); belief != nullptr && has_begun_) take(*belief);
}

/// A node may have changed its mind at any time since the previous poll. If the other one has a new identity,
/// the node has never known that life.
void Lives::take(const Belief& belief) {
  Knowledge& known = knows_[index_of(belief.node, belief.about)];
  if (!belief.is_alive) {
    known.unaware_until =
        belief.is_outdated ? kEver : std::min(known.unaware_until, belief.at - period_of_members_);
  } else if (runs_[belief.about]) {
    known.since = std::min(known.since, belief.at);
    trace(belief.node, belief.about);
  }
}

bool Lives::has_missed_restart(NodeId node, NodeId about, Tick at) const {
  const auto was_ready = [at](const Life& life) { return life.entered == kNever || life.entered <= at; };
  return at < knows_[index_of(node, about)].unaware_until && at >= lives_[about].started &&
         was_ready(lives_[node]) && was_ready(lives_[about]);
}

void Lives::take(const Sample& sample) {
  const Life& reader = lives_[sample.node];
  for (const Slot slot : sample.versions)
    if (const Holdings::Write& write = holdings_.write(slot);
        write.node != sample.node && write.asked >= std::max(reader.started, lives_[write.node].started))
      trace(sample.node, write.node);
}

void Lives::take(const NodeChange& change) {
  Life& life = lives_[change.node];
  if (change.what == NodeChange::What::starts) return start(change.node, change.at);
  life.has_been_ready |= change.what == NodeChange::What::ready;
  if (change.goes_down()) life.has_finished = change.is_supervised_exit() && !change.is_restarted;
  if (change.is_supervised_exit() && !has_begun_) {
    runs_[change.node] = false;
    return;
  }
  life.has_gone_down |= change.goes_down() && !life.has_finished;
  life.has_lost_its_place |=
      change.moves || change.what == NodeChange::What::wiped || change.what == NodeChange::What::leaves;
  if (change.removes) lives_[*change.removes].has_lost_its_place = true;
  if (change.what == NodeChange::What::leaves) life.is_leaving = true;
  if (change.what == NodeChange::What::joins || change.what == NodeChange::What::joined)
    life.is_joining = change.what == NodeChange::What::joins;
  if (change.what == NodeChange::What::joined && life.entered != kNever) life.entered = change.at;
  if (change.what == NodeChange::What::ready && life.entered == life.started) life.entered = change.at;
  if (change.removes) is_removed_[*change.removes] = true;
  if (change.removes && runs_[*change.removes] && !lives_[*change.removes].may_stay_outside) {
    Life& removed = lives_[*change.removes];
    removed.entered = change.at;
    removed.novelty = fmt::format("was removed at {} while it ran", shown_time(change.at));
    removed.may_stay_outside = has_changes_ = true;
  }
  const bool is_back = change.what == NodeChange::What::ready && ends_[change.node].is_killed();
  if (!is_durable_ && !are_owners_ && (is_back || change.goes_down())) {
    owed_from_ = change.at;
    has_changes_ = true;
  }
  if (!change.goes_down()) return;
  ends_[change.node] = change;
  runs_[change.node] = life.is_leaving = life.is_joining = false;
  life.is_given_up = change.is_killed() && change.way != NodeChange::Way::kill;
  has_changes_ |= life.is_given_up;
  life.has_given_in = life.needs_join && life.entered != kNever && !life.has_trace && change.ending &&
                      change.ending->by == Ending::By::status && !change.ending->is_panic &&
                      !change.is_supervised_exit() &&
                      !outages_.faults_that_took(change.node, life.started).empty();
}

void Lives::start(NodeId node, Tick now) {
  Life& life = lives_[node];
  const NodeChange& end = ends_[node];
  const bool is_late = !std::exchange(life.has_joined, true);
  runs_[node] = true;
  life.has_finished = false;
  if (!has_begun_) return;
  const bool is_wiped = end.what == NodeChange::What::wiped;
  const bool is_emptied = is_wiped && (end.way != NodeChange::Way::kill || end.moves);
  const bool was_removed = is_removed_[node];
  is_removed_[node] = false;
  life.needs_join = is_late || is_wiped || was_removed || std::exchange(life.has_given_in, false);
  life.started = now;
  life.is_given_up = life.has_trace = false;
  const bool keeps_its_place =
      !is_late && !is_emptied && !end.moves && !was_removed && !life.may_stay_outside;
  for (NodeId other = 0; other < lives_.size(); ++other) {
    knows_[index_of(other, node)] = {.unaware_until =
                                         keeps_its_place && believes_alive_(other, node) ? kNever : kEver};
    knows_[index_of(node, other)] = {};
  }
  if (is_emptied) life.emptied = end.at;

  const std::string novelty =
      is_late       ? "joined"
      : end.moves   ? std::string("came back at a new address") + (is_emptied ? " with an empty disk" : "")
      : is_emptied  ? "came back with an empty disk"
      : was_removed ? "was removed, and came back"
      : is_durable_ ? ""
                    : "came back";
  if (novelty.empty() && (life.entered == kNever || !life.needs_join)) return;
  if (!novelty.empty() && (!life.may_stay_outside || end.moves || is_emptied))
    life.novelty = fmt::format("{} at {}", novelty, shown_time(now));
  life.entered = now;
  life.lacks_past |= is_late || is_emptied || was_removed || !is_durable_;
  life.may_stay_outside |= end.moves || is_emptied;
  has_changes_ = true;
}

}  // namespace hearsay::history
