#include "harness/learnings.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "gossip/engine/finish.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {
namespace {

class Replay {
 public:
  Replay(const scenario::Scenario& scenario, const Spread& spread, const Books& books)
      : spread_(spread),
        books_(books),
        ledger_(books.ledger),
        healed_(engine::heal_of(scenario)),
        is_timed_(workload::is_timed(workload::kind_of(scenario), scenario)),
        states_(scenario.cluster.nodes, What::is_ready) {}

  void run(Tick end) {
    for (Slot slot = 0; slot < spread_.writes.size(); ++slot)
      if (spread_.writes[slot]) ledger_.carries(slot, spread_.writes[slot]);
    for (Slot slot = 0; slot < spread_.entries.size(); ++slot) {
      if (spread_.acknowledged[slot])
        add_learning({ledger_.record(slot).published, What::learns, spread_.entries[slot], slot});
      if (ledger_.record(slot).published < healed_) ++before_heal_;
    }
    for (const Happening& each : spread_.happenings) {
      if (each.at > now_) pass(each.at);
      take(each);
    }
    pass(end + 1);
  }

 private:
  using What = Happening::What;

  /// Ends the present instant, and all others before `next`.
  void pass(Tick next) {
    if (std::exchange(has_changed_, false))
      for (const Slot slot : ledger_.commit_due(now_)) note_commit(slot);
    // Without timed reads, only the last one tells how far a late version had come.
    for (; is_timed_ && due_ < ledger_.opened() && ledger_.deadline(due_) < next - 1; ++due_)
      if (!ledger_.settled(due_)) ledger_.settle(due_, ledger_.deadline(due_));
    if (healed_ < next) heal();
    now_ = next;
  }

  /// Recovery does not wait for a version that is not judged.
  void heal() {
    for (Slot slot = 0; slot < before_heal_; ++slot)
      if (!spread_.acknowledged[slot] || spread_.is_unseen[slot]) ledger_.excuse(slot);
    ledger_.healed(std::exchange(healed_, kNever), before_heal_);
  }

  void take(const Happening& each) {
    if (each.what == What::learns && states_[each.node] != What::is_ready)
      return put_off_[each.node].push_back(each);
    if (each.what == What::learns) return learn(each);
    if (each.what == What::forgets) return ledger_.forgot(each.slot, each.node);
    if (each.what == What::is_paused) paused_.insert(each.node);
    if (each.what == What::resumes) paused_.erase(each.node);
    if (each.what != What::is_paused && each.what != What::resumes) change(each);
    if (!spread_.writes.empty())
      ledger_.state().serve(each.node, states_[each.node] == What::is_ready && !paused_.contains(each.node),
                            each.at);
    if (each.what != What::is_ready) return;
    for (Happening earlier : std::exchange(put_off_[each.node], {})) {
      earlier.at = each.at;
      learn(earlier);
    }
  }

  void change(const Happening& each) {
    const What before = std::exchange(states_[each.node], each.what);
    if (before == What::is_ready) ledger_.down(each.node, each.at, each.by);
    if (before == What::starts) ledger_.starting(false);
    if (each.what == What::is_ready) ledger_.up(each.node, each.at);
    if (each.what == What::starts) ledger_.starting(true);
    has_changed_ = true;
  }

  void learn(const Happening& each) {
    if (each.is_told && (each.from != kInitiator || !spread_.acknowledged[each.slot])) add_learning(each);
    const bool commits = ledger_.learned(each.slot, each.node, each.at);
    books_.observer.learned(ledger_.version(each.slot), each.at, ledger_.holders(each.slot), commits);
    if (commits) note_commit(each.slot);
    has_changed_ |= !spread_.writes.empty();  // it may have overwritten others
  }

  void add_learning(const Happening& each) const {
    books_.events.add({.at = each.at,
                       .kind = metrics::Event::Kind::learn,
                       .version = ledger_.version(each.slot),
                       .from = each.from,
                       .to = each.node,
                       .left = each.at});
  }

  void note_commit(Slot slot) {
    books_.events.add({.at = now_, .kind = metrics::Event::Kind::commit, .version = ledger_.version(slot)});
    ledger_.settle(slot, now_);
  }

  const Spread& spread_;
  const Books& books_;
  metrics::Ledger& ledger_;
  Tick healed_;  // when the faults heal; kNever: that is not needed, or it is told
  bool is_timed_;
  std::vector<What> states_;  // the last change of each node
  std::set<NodeId> paused_;

  // What a map showed in the very instant in which its node went down. It counts when the node is back.
  std::map<NodeId, std::vector<Happening>> put_off_;
  Slot before_heal_ = 0;
  Slot due_ = 0;  // the first version whose deadline has not passed
  Tick now_ = 0;
  bool has_changed_ = false;
};

/// A read shows only that a node learned a version some time since its last read. So this gives each version
/// the earliest time at which it may have committed within `deadline`. Returns the most by which a latency
/// may be too long.
Duration add_doubt(const Spread& spread, const metrics::Ledger& ledger, Duration deadline,
                   std::vector<metrics::VersionRecord>& versions) {
  std::vector<Tick> earliest(spread.entries.size());
  std::map<Tick, Tick> by_instant;  // in a map, the learning of another version may commit one
  for (const Happening& each : spread.happenings) {
    if (each.what == Happening::What::learns && !spread.writes.empty())
      by_instant[each.at] = std::max(by_instant[each.at], each.earliest);
    if (each.what != Happening::What::learns || each.at > ledger.complete(each.slot)) continue;
    earliest[each.slot] = std::max(earliest[each.slot], each.earliest);
  }
  Duration precision = 0;
  for (metrics::VersionRecord& version : versions) {
    const auto slot = static_cast<Slot>(version.version - 1);
    const Tick complete = ledger.complete(slot);
    const auto overwritten = by_instant.find(complete);
    if (overwritten != by_instant.end())
      earliest[slot] = std::max({earliest[slot], overwritten->second, version.published});
    const bool is_by_kill =
        complete != kNever && complete > version.last_learned && overwritten == by_instant.end();
    if (complete == kNever || is_by_kill || earliest[slot] >= complete ||
        earliest[slot] > version.published + deadline)
      continue;
    version.earliest = earliest[slot];
    precision = std::max(precision, complete - earliest[slot]);
  }
  return precision;
}

}  // namespace

metrics::Outcome outcome_of(const scenario::Scenario& scenario, const Spread& spread, const Books& books,
                            Tick end, bool interrupted, metrics::Programs found) {
  Replay(scenario, spread, books).run(end);
  metrics::Outcome outcome = engine::finish(scenario, books.network, books.ledger, end, interrupted);
  std::erase_if(outcome.versions, [&](const metrics::VersionRecord& version) {
    const auto slot = static_cast<Slot>(version.version - 1);
    return found.cut_short || !spread.acknowledged[slot] ||
           (spread.is_unseen[slot] && version.committed == kNever);
  });
  found.precision = add_doubt(spread, books.ledger, scenario.publish.deadline, outcome.versions);
  if (outcome.recovery) outcome.recovery->late = found.precision;
  if (outcome.served) outcome.served->beaten = 0;  // nobody sees the clocks that a program uses
  if (spread.share_fate) outcome.unit = metrics::Unit::run;
  for (metrics::VersionRecord& version : outcome.versions) {
    if (version.never_entered()) version.learnings = 1;  // the node that acknowledged it has lost it
    version.unsure |= found.busy;
  }
  outcome.programs = std::move(found);
  books.events.tell();
  return outcome;
}

}  // namespace hearsay::harness
