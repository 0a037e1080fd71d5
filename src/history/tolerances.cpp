#include "history/tolerances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/formatting.hpp"
#include "base/text.hpp"

namespace hearsay::history {
namespace {

/// Whether `tolerance` is active and will end when the cluster recovers. Tolerances for a wrong clock or a
/// dead node never end, since the clock stays wrong and the node stays dead.
bool ends_on_recovery(const Tolerance& tolerance) {
  return tolerance.until == kNever && tolerance.cause != Tolerance::Cause::wrong_clock &&
         tolerance.cause != Tolerance::Cause::death && tolerance.cause != Tolerance::Cause::dead_seed;
}

}  // namespace

bool Tolerance::explains(metrics::Symptom symptom) const {
  using enum metrics::Symptom;
  const auto is_among = [symptom](std::initializer_list<metrics::Symptom> all) {
    return std::ranges::contains(all, symptom);
  };
  switch (cause) {
    case Cause::lost_data:
      return is_among({failed_start, missing_data, order, peer_view, refusal, silence});
    case Cause::detached_node:
    case Cause::dead_seed:
      return is_among({exit, missing_data, order, peer_view, refusal, silence});
    case Cause::failed_join:
      return symptom == exit;
    case Cause::disk_error:
      return is_among({crash, exit});
    case Cause::damage:
      return !is_among({crash, exit, failed_start});
    case Cause::wrong_clock:
      return symptom == order;
    case Cause::lost_memory:
      return is_among({missing_data, order});
    case Cause::failure:
      return is_among({missing_data, order, refusal, silence});
    case Cause::deadlock:
      return is_among({missing_data, order, peer_view, refusal, silence});
    case Cause::no_quorum:
      return is_among({not_ready, refusal});
    case Cause::death:
      break;
  }
  return symptom == refusal;
}

Tolerances::Tolerances(const scenario::Scenario& scenario, const NodeLifecycles& lifecycles,
                       const Outages& outages)
    : lifecycles_(lifecycles), outages_(outages), written_(scenario.cluster.nodes, -1) {
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    if (const scenario::Fault& fault = scenario.faults[i];
        fault.effect == scenario::Effect::skews || fault.effect == scenario::Effect::steps)
      (scenario::has_trigger(fault) ? awaiting_trigger_ : all_)
          .push_back({Tolerance::Cause::wrong_clock,
                      {static_cast<FaultId>(i + 1)},
                      {},
                      fmt::format("after {} made a clock wrong, ", quote(fault.name)),
                      fault.window.at});
}

bool Tolerances::may_end() const { return std::ranges::any_of(all_, ends_on_recovery); }

void Tolerances::observe(const HistoryEvent& record) {
  if (const auto* message = std::get_if<Message>(&record)) return take(*message);
  if (const auto* change = std::get_if<NodeChange>(&record)) return take(*change);
  if (std::holds_alternative<Sample>(record) || std::holds_alternative<ViewChange>(record) ||
      std::holds_alternative<Arrival>(record))
    for (Tolerance& each : all_)
      if (each.cause == Tolerance::Cause::detached_node)
        each.has_rejoined |= lifecycles_.of(each.node.value()).has_rejoined;
  if (const auto* trigger = std::get_if<FaultOpened>(&record)) return take(*trigger);
  if (const auto* hint = std::get_if<Hint>(&record); hint != nullptr && !hint->seeds.empty())
    return add_dead_seeds(*hint);
  if (const auto* recovered = std::get_if<ClusterRecovered>(&record)) return take(*recovered);
  if (const auto* write = std::get_if<Operation>(&record);
      write != nullptr && write->writes() && write->result == Operation::Result::ok)
    written_[write->node] = write->invoked;
  if (const auto* change = std::get_if<PhaseChange>(&record)) {
    phase_ = change->phase;
    if (phase_ != Phase::end) return;
    add_lost_quorum();
    add_deaths();
  }
}

void Tolerances::take(const FaultOpened& trigger) {
  const auto own = std::ranges::find(awaiting_trigger_, std::vector{trigger.fault}, &Tolerance::faults);
  if (own == awaiting_trigger_.end()) return;
  all_.emplace_back(std::move(*own)).from = trigger.at;
  awaiting_trigger_.erase(own);
}

void Tolerances::take(const Message& message) {
  if (message.by != kNoFault || message.damaged_by != kNoFault) last_hit_ = message.at;
  const auto is_its_own = [&](const Tolerance& each) {
    return each.cause == Tolerance::Cause::damage && each.until == kNever &&
           each.faults[0] == message.damaged_by;
  };
  if (message.damaged_by == kNoFault || std::ranges::any_of(all_, is_its_own)) return;
  std::set<FaultId> named;
  all_.push_back({Tolerance::Cause::damage,
                  {message.damaged_by},
                  {},
                  fmt::format("after {} damaged a datagram at {}, ",
                              outages_.name_of(message.damaged_by, named), format_time(message.at)),
                  message.at});
}

void Tolerances::take(const NodeChange& change) {
  using Type = NodeChange::Type;
  if (phase_ < Phase::load) return;
  last_hit_ = change.at;
  if (change.what == Type::paused) ++paused_;
  if (change.what == Type::resumed && paused_ > 0) --paused_;
  if (change.what == Type::starts) add_start(change.node, change.at);
  if (change.goes_down() && lifecycles_.is_volatile())
    all_.push_back({Tolerance::Cause::lost_memory,
                    {change.by},
                    {},
                    fmt::format("node {} went down at {}, and earlier writes need not survive that. ",
                                change.node, format_time(change.at)),
                    change.at,
                    change.at});
  if (const NodeChange& end = lifecycles_.last_end(change.node);
      change.what == Type::ready && end.is_killed() && lifecycles_.is_volatile())
    all_.push_back(
        {Tolerance::Cause::lost_memory,
         {end.by},
         {},
         fmt::format("node {} was down from {} to {}, and writes of that time need not spread without it. ",
                     change.node, format_time(end.at), format_time(change.at)),
         change.at,
         change.at});
  if (change.removes && lifecycles_.runs(*change.removes))
    add_detached_node(*change.removes, change.by, change.at, "after its removal");
  if (const NodeLifecycles::Lifecycle& incarnation = lifecycles_.of(change.node);
      change.goes_down() && incarnation.gave_up_joining)
    all_.push_back({Tolerance::Cause::failed_join,
                    outages_.faults_that_dropped(change.node, incarnation.started), change.node,
                    fmt::format("node {} gave up joining while faults dropped its packets, so Hearsay "
                                "restarts it after the faults. ",
                                change.node),
                    change.at, change.at});
}

void Tolerances::add_start(NodeId node, Tick now) {
  const NodeChange& end = lifecycles_.last_end(node);
  if (!end.lost.empty())
    all_.push_back({Tolerance::Cause::lost_data,
                    {end.by},
                    node,
                    fmt::format("node {} lost power at {}. That destroyed what it had not synced: {}. ", node,
                                format_time(end.at), end.lost),
                    now});
  if (end.moves || lifecycles_.of(node).emptied == end.at)
    add_detached_node(node, end.by, now, end.moves ? "at a new address" : "with an empty folder");
}

void Tolerances::add_detached_node(NodeId node, FaultId by, Tick now, const char* mark) {
  all_.push_back({Tolerance::Cause::detached_node,
                  {by},
                  node,
                  fmt::format("node {} {}, and stays outside: ", node, lifecycles_.of(node).join_reason),
                  now,
                  kNever,
                  mark});
}

void Tolerances::add_deaths() {
  for (NodeId node = 0; node < written_.size(); ++node)
    if (const NodeChange& end = lifecycles_.last_end(node);
        !lifecycles_.runs(node) && end.is_killed() && !end.is_restarted)
      all_.push_back(
          {Tolerance::Cause::death, {end.by}, {}, fmt::format("while node {} stays down, ", node), end.at});
}

void Tolerances::add_dead_seeds(const Hint& hint) {
  Tolerance tolerance = {Tolerance::Cause::dead_seed,
                         {},
                         hint.node,
                         fmt::format("node {} cannot join, since {}: ", hint.node, hint.text),
                         0,
                         kNever,
                         "its seed is dead"};
  for (const NodeId seed : hint.seeds) {
    tolerance.faults.push_back(lifecycles_.last_end(seed).by);
    tolerance.from = std::max(tolerance.from, lifecycles_.last_end(seed).at);
  }
  all_.push_back(std::move(tolerance));
}

/// Adds a tolerance for the loss of a quorum. It requires that some node is detached (moved, wiped or
/// removed, so that it may be outside the cluster), and that at least half of the nodes are detached or down.
/// A program that uses consensus, such as Consul, then elects no leader, so the remaining nodes stall, too.
void Tolerances::add_lost_quorum() {
  Tolerance lost = {
      Tolerance::Cause::no_quorum, {}, {}, "half of the nodes are outside or down, and ", kNever, kNever,
      "without a quorum"};
  std::set<NodeId> away;
  for (const Tolerance& each : all_)
    if (each.cause == Tolerance::Cause::detached_node && each.until == kNever) {
      away.insert(each.node.value());
      lost.from = std::min(lost.from, each.from);
      lost.faults.push_back(each.faults.at(0));
    }
  if (away.empty()) return;
  for (NodeId node = 0; node < written_.size(); ++node)
    if (!lifecycles_.runs(node) && lifecycles_.last_end(node).is_killed()) away.insert(node);
  if (2 * away.size() >= written_.size()) all_.push_back(std::move(lost));
}

/// Ends the tolerances from which the cluster has recovered. While clients still write, a tolerance for one
/// node ends only after that node has acknowledged a write, which shows that it is back.
void Tolerances::take(const ClusterRecovered& recovered) {
  for (Tolerance& tolerance : all_) {
    const bool is_shown =
        phase_ >= Phase::done || !tolerance.node || written_[*tolerance.node] >= tolerance.from;
    if (ends_on_recovery(tolerance) && is_shown && paused_ == 0 &&
        std::max(recovered.since, last_hit_) + kTimeToExpire <= recovered.at)
      tolerance.until = recovered.at;
  }
}

}  // namespace hearsay::history
