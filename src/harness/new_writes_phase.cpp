#include "harness/new_writes_phase.hpp"

#include <algorithm>

#include "base/errors.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/shortfall.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/new_writes.hpp"
#include "faults/heal.hpp"
#include "harness/follow_ups.hpp"

namespace hearsay::harness {

void NewWritesPhase::run() {
  if (!needs_last_writes()) return;
  write_once();
  if (stepper_.is_running()) await_writers();
  // After a failure, the delivery of new writes is normally not tested. The exception is a run whose only
  // failures are lost writes or diverged values. `hearsay check` ignores failures that its baseline has too,
  // so such a failure must not hide that the cluster delivers nothing any more.
  const bool has_only_losses =
      scenario_.plan.limits.writes_after_loss &&
      std::ranges::all_of(checks::violations_in(world_.run_result()), [](const metrics::Finding& each) {
        return checks::metric_named(each.metric)->is_loss || each.metric == checks::kDiverged;
      });
  if (scenario_.programs.server && (!world_.evaluate_so_far().has_new_failure() || has_only_losses ||
                                    scenario_.plan.limits.wanted == checks::kNeverDelivers.name))
    repeat_workload();
}

/// Whether this phase runs. Without faults, it runs only if an expectation needs it. If the run has cut its
/// recovery period short (`Recovery::has_ended_early`), the phase runs only if the cluster had become correct
/// by then, and the run is not trying to reproduce a failure of another phase (`RunLimits::wanted`).
bool NewWritesPhase::needs_last_writes() {
  if (!scenario::has_last_writes(scenario_)) return false;
  if (scenario_.faults.empty())
    return scenario_.programs.server && expectation_on(checks::kUndelivered, scenario_) != nullptr;
  if (!recovery_.has_ended_early()) return true;
  return world_.run_result().waits.is_short &&
         (scenario_.plan.limits.wanted.empty() || scenario_.plan.limits.wanted == checks::kReadOnly.name ||
          scenario_.plan.limits.wanted == checks::kNeverDelivers.name);
}

void NewWritesPhase::write_once() {
  world_.history().add(history::PhaseChange{now(), history::Phase::after});
  stepper_.step_until(kNever, [this] { return world_.last_writes().tries() > 0 ? 0 : kNever; });
}

/// Waits until enough nodes accept a write. Some programs accept writes only at a leader, so if a node
/// refuses, a reference run shows how many nodes are enough.
void NewWritesPhase::await_writers() {
  const workload::LastWrites& writes = world_.last_writes();
  if (writes.accepting_nodes() >= writes.nodes() || scenario_.faults.empty()) return;
  const ExecutionResult reference = follow_up_runs_.to(follow_ups::fault_free_writers(scenario_));
  if (!reference.refusal.empty()) throw CannotRun(reference.refusal);
  const NodeId writers = reference.measured.writers.value_or(0);
  world_.history().add(history::PhaseChange{.at = now(), .phase = history::Phase::after, .writers = writers});
  stepper_.step_until(now() + timeout_for(checks::kReadOnly), [&] {
    return writes.accepting_nodes() >= std::min(writers, writes.nodes()) ? 0 : kNever;
  });
}

/// Sends more writes, and checks that they are delivered. A run that has cut its recovery period short
/// reports no warnings, so it does not measure which share of the writes arrives. Before a node is reported
/// for not delivering writes, it gets a second, longer wait with `Arrivals::kSample` more writes. A search
/// skips the second wait once it has confirmed such a failure.
void NewWritesPhase::repeat_workload() {
  constexpr std::uint64_t kMinWrites = 2;
  constexpr std::uint64_t kMaxWrites = 10;
  const bool needs_all =
      !scenario_.faults.empty() && (!recovery_.has_ended_early() || checks::promises_delivery(scenario_));
  const std::uint64_t of_workload =
      scenario_.publish.versions / std::max<NodeId>(world_.last_writes().accepting_nodes(), 1);
  const bool is_sampled = needs_all && has_sampled_delivery();
  // Let the writes that `write_once` has sent arrive, since `await_arrivals` would retry each one that is
  // still in flight.
  if (is_sampled) stepper_.step_until(now() + kSecond, [] { return kNever; });
  const auto writes = static_cast<std::uint32_t>(
      needs_all && !is_sampled ? std::clamp(of_workload, kMinWrites, kMaxWrites) : 1);
  const auto shortfall = [this] {
    return checks::shortfall_of(scenario_, world_.history().arrivals(), fault_free_writes_);
  };
  const Duration wait = timeout_for(checks::kNeverDelivers);
  await_arrivals(wait, writes, needs_all);
  if (const checks::Shortfall first = shortfall();
      stepper_.is_running() && (!first.wrong.empty() || (first.lower && !recovery_.has_ended_early())))
    measure_fault_free_writes(wait);
  // If the reference run misses writes too, it cannot distinguish a slow server from a lossy one. So the
  // second wait then ends only after five minutes without an arrival.
  const bool seems_lossy = fault_free_writes_ && fault_free_writes_->loses_any &&
                           checks::promises_delivery(scenario_) &&
                           !world_.history().arrivals().misses().empty();
  if ((seems_lossy || !shortfall().wrong.empty()) && !time_to_count(checks::kNeverDelivers))
    await_arrivals(std::max(2 * wait, world_.cluster().is_virtual() ? (seems_lossy ? 10 : 5) * kMinute : 0),
                   writes, needs_all);
  if (stepper_.is_running() && !scenario_.faults.empty()) compare_delay(wait);
}

void NewWritesPhase::await_arrivals(Duration wait, std::uint32_t min_writes, bool needs_all) {
  if (!stepper_.is_running()) return;
  history::History& history = world_.history();
  stepper_.extend_budget((history.arrivals().wait() ? 8 : 2) * scenario_.clients.budget.value_or(0));
  // A key-value server that promises to deliver every write gets no retries, since a retry would overwrite
  // the evidence of a lost write. Retries are still needed if several nodes write to the same key, since
  // their writes overwrite each other until the nodes take turns.
  const bool share_keys = !scenario_.programs.owned && scenario_.publish.keys < scenario_.cluster.nodes;
  const bool retries = !scenario::is_map(scenario_) || share_keys || scenario_.faults.empty() ||
                       !checks::promises_delivery(scenario_);
  history.add(history::ArrivalWait{now(), checks::nodes_to_await({scenario_, history, world_.run_result()}),
                                   wait, min_writes, needs_all, retries});
  Tick until = now() + wait;
  stepper_.step_until(kNever, [&] {
    until = std::max(until, history.arrivals().last_arrival() + wait / 2);
    if (!world_.last_writes().needs_more()) return history.arrivals().misses().empty() ? 0 : until;
    until = std::max(until, now() + wait / 2);
    return kNever;
  });
}

/// Returns how long to wait before reporting a finding of this kind. The wait is shorter for a failure that
/// earlier runs have already shown.
Duration NewWritesPhase::timeout_for(const metrics::FindingKind& kind) {
  const Duration full =
      std::max(transport_of(scenario_).pace(scenario_).recovery_period, 2 * scenario_.publish.deadline);
  return std::min(full, time_to_count(kind).value_or(full));
}

/// Returns the shortened wait for a kind of finding that earlier runs have shown, or nothing for a new kind.
std::optional<Duration> NewWritesPhase::time_to_count(const metrics::FindingKind& kind) {
  if (const auto& brief = scenario_.plan.short_wait; brief && brief->stems.contains(kind.name))
    return brief->length;
  return scenario_.plan.limits.time_to_count(kind.name);
}

/// Whether the load phase has already tested delivery, so that one more write per node is enough. That holds
/// if all faults are steady (`faults::is_steady`), and no check has found anything. A scenario with an
/// explicit expectation on delivery always gets the full number of writes.
bool NewWritesPhase::has_sampled_delivery() {
  const auto is_steady = [this](const scenario::Fault& each) { return faults::is_steady(each, scenario_); };
  const scenario::Expectation* const asked = expectation_on(checks::kUndelivered, scenario_);
  return scenario_.plan.limits.trusts_workload && world_.run_result().findings.empty() &&
         !scenario_.clients.watch &&
         (asked == nullptr || asked->source != scenario::Expectation::Source::written) &&
         std::ranges::all_of(scenario_.faults, is_steady);
}

/// If the new writes were slow, measures how long writes take without faults. It first uses the reference run
/// of `fault_free_traffic`, which is cheap because all seeds share it. Only if the delay still looks long
/// does it make a reference run with this run's seed.
void NewWritesPhase::compare_delay(Duration wait) {
  const history::Arrivals::Delay& delay = world_.history().arrivals().longest_delay();
  if (!delay.is_far_longer_than(0)) return;
  const std::optional<history::FaultFreeReference> fault_free =
      follow_up_runs_.to(follow_ups::fault_free_traffic(scenario_, nodes_up(), true, now())).measured.traffic;
  if (!fault_free) return;
  world_.history().add(*fault_free);
  if (!fault_free->loses_writes && delay.is_far_longer_than(fault_free->spread))
    measure_fault_free_writes(wait);
}

void NewWritesPhase::measure_fault_free_writes(Duration wait) {
  if (fault_free_writes_ || scenario_.faults.empty()) return;
  fault_free_writes_ = follow_up_runs_.to(follow_ups::fault_free_writes(scenario_, wait)).measured.writes;
  if (fault_free_writes_) world_.history().add(*fault_free_writes_);
}

NodeId NewWritesPhase::nodes_up() {
  NodeId up = 0;
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node) up += world_.history().is_up(node) ? 1U : 0U;
  return std::max<NodeId>(up, 1);
}

}  // namespace hearsay::harness
