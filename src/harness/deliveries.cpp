#include "harness/deliveries.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checks/finding_kinds.hpp"
#include "gossip/engine/finish.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {
namespace {

/// Feeds the events of a `VersionHistory` to the commit counter in time order, as if they were happening now.
class Replay {
 public:
  Replay(const scenario::Scenario& scenario, const VersionHistory& spread, const RunAccounts& accounts)
      : spread_(spread),
        books_(accounts),
        commit_counter_(accounts.commit_counter),
        healed_(engine::heal_time_of(scenario)),
        is_timed_(workload::is_timed(workload::kind_of(scenario), scenario)),
        states_(scenario.cluster.nodes, Type::is_ready) {}

  void run(Tick end) {
    for (VersionIndex index = 0; index < spread_.writes.size(); ++index)
      if (spread_.writes[index]) commit_counter_.set_write(index, spread_.writes[index]);
    for (VersionIndex index = 0; index < spread_.entries.size(); ++index) {
      if (spread_.acknowledged[index])
        add_delivery({commit_counter_.record(index).published, Type::learns, spread_.entries[index], index});
      if (commit_counter_.record(index).published < healed_) ++before_heal_;
    }
    for (const TimelineEvent& each : spread_.events) {
      if (each.at > now_) pass(each.at);
      take(each);
    }
    pass(end + 1);
  }

 private:
  using Type = TimelineEvent::Type;

  /// Advances the replay to `next`: finishes the current instant, and handles the deadlines and the end of
  /// the faults that fall before `next`.
  void pass(Tick next) {
    if (std::exchange(has_changed_, false))
      for (const VersionIndex index : commit_counter_.commit_due(now_)) note_commit(index);
    // Settle the versions whose deadline has passed. A run that does not read the nodes regularly
    // (`is_timed_` is false) skips this, since only its final read shows how far a version has spread.
    for (; is_timed_ && due_ < commit_counter_.count_opened() && commit_counter_.deadline(due_) < next - 1;
         ++due_)
      if (!commit_counter_.is_settled(due_)) commit_counter_.settle(due_, commit_counter_.deadline(due_));
    if (healed_ < next) heal();
    now_ = next;
  }

  /// Records the end of the faults, from which the metric `recovery` measures the time until all nodes have
  /// the earlier versions. It leaves out versions that were not acknowledged, or that some nodes need not or
  /// cannot show.
  void heal() {
    for (VersionIndex index = 0; index < before_heal_; ++index)
      if (!spread_.acknowledged[index] || spread_.is_unobserved[index])
        commit_counter_.exclude_from_recovery(index);
    commit_counter_.record_healing(std::exchange(healed_, kNever), before_heal_);
  }

  void take(const TimelineEvent& each) {
    if (each.what == Type::learns && states_[each.node] != Type::is_ready)
      return put_off_[each.node].push_back(each);
    if (each.what == Type::learns) return learn(each);
    if (each.what == Type::forgets) return commit_counter_.record_forgetting(each.index, each.node);
    if (each.what == Type::is_paused) paused_.insert(each.node);
    if (each.what == Type::resumes) paused_.erase(each.node);
    if (each.what != Type::is_paused && each.what != Type::resumes) change(each);
    if (!spread_.writes.empty())
      commit_counter_.state().serve(
          each.node, states_[each.node] == Type::is_ready && !paused_.contains(each.node), each.at);
    if (each.what != Type::is_ready) return;
    for (TimelineEvent earlier : std::exchange(put_off_[each.node], {})) {
      earlier.at = each.at;
      learn(earlier);
    }
  }

  void change(const TimelineEvent& each) {
    const Type before = std::exchange(states_[each.node], each.what);
    if (before == Type::is_ready) commit_counter_.record_down(each.node, each.at, each.by);
    if (before == Type::starts) commit_counter_.set_starting(false);
    if (each.what == Type::is_ready) commit_counter_.record_up(each.node, each.at);
    if (each.what == Type::starts) commit_counter_.set_starting(true);
    has_changed_ = true;
  }

  void learn(const TimelineEvent& each) {
    if (each.is_reported && (each.from != kInitiator || !spread_.acknowledged[each.index]))
      add_delivery(each);
    const bool commits = commit_counter_.record_delivery(each.index, each.node, each.at);
    books_.observer.learned(commit_counter_.version(each.index), each.at, commit_counter_.holders(each.index),
                            commits);
    if (commits) note_commit(each.index);
    // In a key-value workload, a delivery may also commit older versions of the same key, by overwriting
    // them.
    has_changed_ |= !spread_.writes.empty();
  }

  void add_delivery(const TimelineEvent& each) const {
    books_.events.add({.at = each.at,
                       .kind = metrics::Event::Kind::learn,
                       .version = commit_counter_.version(each.index),
                       .from = each.from,
                       .to = each.node,
                       .left = each.at});
  }

  void note_commit(VersionIndex index) {
    books_.events.add(
        {.at = now_, .kind = metrics::Event::Kind::commit, .version = commit_counter_.version(index)});
    commit_counter_.settle(index, now_);
  }

  const VersionHistory& spread_;
  const RunAccounts& books_;
  metrics::CommitCounter& commit_counter_;
  Tick healed_;  // When the faults end; kNever if that is not needed or already recorded.
  bool is_timed_;
  std::vector<Type> states_;  // The last lifecycle event of each node.
  std::set<NodeId> paused_;

  // Deliveries to nodes that are not ready, which are replayed when the node is ready again. In a key-value
  // workload, a read can produce such a delivery in the same instant in which its node goes down.
  std::map<NodeId, std::vector<TimelineEvent>> put_off_;
  VersionIndex before_heal_ = 0;
  VersionIndex due_ = 0;  // The first version whose deadline has not passed.
  Tick now_ = 0;
  bool has_changed_ = false;
};

/// Sets `earliest` in each version record: the earliest time at which the version may really have committed,
/// if that is within `deadline`. A read shows only that a node learned a version at some time since the
/// previous read, so measured latencies are upper bounds. Returns the largest possible overestimate.
Duration add_latency_uncertainty(const VersionHistory& spread, const metrics::CommitCounter& commit_counter,
                                 Duration deadline, std::vector<metrics::VersionRecord>& versions) {
  std::vector<Tick> earliest(spread.entries.size());
  // For a key-value workload: by the time of a delivery, the latest `TimelineEvent::earliest` among the
  // deliveries at that time. It is needed because a version can commit through the delivery of a newer one
  // that overwrites it.
  std::map<Tick, Tick> by_instant;
  for (const TimelineEvent& each : spread.events) {
    if (each.what == TimelineEvent::Type::learns && !spread.writes.empty())
      by_instant[each.at] = std::max(by_instant[each.at], each.earliest);
    if (each.what != TimelineEvent::Type::learns || each.at > commit_counter.completed_at(each.index))
      continue;
    earliest[each.index] = std::max(earliest[each.index], each.earliest);
  }
  Duration precision = 0;
  for (metrics::VersionRecord& version : versions) {
    const auto index = static_cast<VersionIndex>(version.version - 1);
    const Tick complete = commit_counter.completed_at(index);
    const auto overwritten = by_instant.find(complete);
    if (overwritten != by_instant.end())
      earliest[index] = std::max({earliest[index], overwritten->second, version.published});
    const bool is_by_kill =
        complete != kNever && complete > version.last_learned && overwritten == by_instant.end();
    if (complete == kNever || is_by_kill || (spread.is_unobserved[index] && version.committed == kNever) ||
        earliest[index] >= complete || earliest[index] > version.published + deadline)
      continue;
    version.earliest = earliest[index];
    precision = std::max(precision, complete - earliest[index]);
  }
  return precision;
}

}  // namespace

metrics::Outcome outcome_of(const scenario::Scenario& scenario, const VersionHistory& spread,
                            const RunAccounts& accounts, Tick end, bool interrupted,
                            metrics::ProgramResult run_result) {
  Replay(scenario, spread, accounts).run(end);
  metrics::Outcome outcome =
      engine::finish(scenario, accounts.network, accounts.commit_counter, end, interrupted);
  std::erase_if(outcome.versions, [&](const metrics::VersionRecord& version) {
    const auto index = static_cast<VersionIndex>(version.version - 1);
    return run_result.cut_short || spread.is_ambiguous || !spread.acknowledged[index];
  });
  run_result.precision =
      add_latency_uncertainty(spread, accounts.commit_counter, scenario.publish.deadline, outcome.versions);
  if (outcome.recovery) outcome.recovery->late = run_result.precision;
  // `beaten` counts the writes that lost to an earlier write because of clock skew. Hearsay cannot see the
  // timestamps that a program uses, so it reports 0.
  if (outcome.served) outcome.served->beaten = 0;
  if (spread.share_fate) outcome.unit = metrics::SamplingUnit::run;
  for (metrics::VersionRecord& version : outcome.versions) {
    // Although no node ever showed this write, one node acknowledged it, so count that as a delivery.
    if (version.never_entered()) version.deliveries = 1;
    version.unsure |= run_result.busy;
  }
  outcome.programs = std::move(run_result);
  accounts.events.flush();
  return outcome;
}

void apply_findings(std::span<const metrics::Finding> findings, const std::vector<bool>& is_unobserved,
                    std::vector<metrics::VersionRecord>& versions) {
  std::map<Version, const metrics::Finding*> losses;
  for (const metrics::Finding& each : findings) {
    const std::string_view metric =
        each.metric == checks::kUnsynced && each.tolerated ? each.tolerated->metric : each.metric;
    if ((metric == checks::kMissing || metric == checks::kGone || metric == checks::kUndone) &&
        each.mark != checks::kMarkOfSums && each.mark != checks::kMarkOfLapses)
      losses.emplace(each.version, &each);
  }
  std::erase_if(versions, [&](const metrics::VersionRecord& each) {
    return is_unobserved[each.version - 1] && each.committed == kNever && !losses.contains(each.version);
  });
  for (metrics::VersionRecord& each : versions)
    if (const auto loss = losses.find(each.version); loss != losses.end() && each.committed != kNever) {
      each.end = metrics::VersionEnd::lost;
      each.committed = each.earliest = kNever;
      each.holding -=
          static_cast<std::uint32_t>(std::min<std::uint64_t>(each.holding, loss->second->missing));
    }
}

}  // namespace hearsay::harness
