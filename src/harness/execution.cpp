#include "harness/execution.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "harness/follow_ups.hpp"
#include "host/errors.hpp"

namespace hearsay::harness {

Execution::Execution(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript)
    : scenario_(scenario),
      observer_(observer),
      world_(scenario, observer, transcript),
      follow_up_runs_(unobserved_runs(observer, transcript != nullptr)) {}

ExecutionResult Execution::run() {
  try {
    // Startup: the nodes start, and the cluster forms.
    start(workload::idle_time(scenario_));
    // The load under faults. `heal` then ends the faults.
    if (stepper_.is_running()) load_.run();
    if (stepper_.is_running()) world_.heal();
    // The recovery period.
    if (stepper_.is_running()) recovery_.wait(load_.fault_free_since());
    // The final read. It is repeated if a late failure or an outstanding write needs more time.
    if (stepper_.is_running()) recovery_.read();
    if (stepper_.is_running()) recovery_.wait_for_late_failure();
    if (stepper_.is_running()) recovery_.await_earlier_writes();
    if (stepper_.is_running()) world_.client().end_last_read();
    // Confirm the result: the cluster must stay correct, and the reads must have shown real writes.
    if (stepper_.is_running()) recovery_.complete_stability_window();
    if (stepper_.is_running()) detect_own_numbers();
  } catch (const host::Abandoned&) {
    stepper_.interrupt();
  }

  // Evaluation: run the final checks, and compute the metrics.
  const bool is_complete = stepper_.is_running();
  std::optional<std::string> why_nothing_observed =
      is_complete ? world_.client().why_nothing_observed() : std::nullopt;
  // `explained` inspects the running nodes, so it must be called before they stop.
  if (why_nothing_observed) why_nothing_observed = world_.transport().explained(*why_nothing_observed);
  metrics::Outcome outcome =
      world_.conclude(stepper_.is_interrupted(), is_complete, std::min(load_.fault_free_since(), now()));
  if (is_complete && !why_nothing_observed) stepper_.announce_failure(world_.evaluate_so_far(), true);

  // The new writes: if the cluster still works, check that its traffic returns to normal and that it accepts
  // new writes.
  if (!world_.has_lost_a_node() && !world_.run_result().busy && !why_nothing_observed) try {
      if (stepper_.is_running()) recovery_.keep_watching();
      if (stepper_.is_running()) observe_while_undecided();
      if (stepper_.is_running()) new_writes_.run();
    } catch (const host::Abandoned&) {
      stepper_.interrupt();
    }
  add_last_reference();

  // The findings become final. See evaluation.cpp.
  if (explains_empty_reads()) why_nothing_observed.reset();
  world_.finish(outcome, why_broken_off(),
                std::bind_front(&FollowUpRuns::without_tolerances, &follow_up_runs_, std::cref(scenario_)));
  outcome.interrupted |= stepper_.is_interrupted() || observer_.interrupted();
  return {std::move(outcome), std::move(why_nothing_observed).value_or(""), world_.client().do_writes_fail(),
          checks::forgetting_in(scenario_, world_.history())};
}

void Execution::start(Duration idle) try {
  workload::Client& client = world_.client();
  world_.start_all();
  stepper_.await(
      scenario_.programs.start_within + (world_.cluster().is_virtual() ? ProgramWorld::kStartsWithin : 0),
      [&] { return client.forms(); });
  if (scenario_.programs.server && stepper_.is_running() && client.forms() != kNever &&
      client.forms() > now())
    stepper_.step_until(client.forms());
  if (!stepper_.is_running()) return;
  if (client.forms() > now()) throw ClusterDoesNotStart(client.why_not_formed());
  world_.history().add(history::PhaseChange{now(), history::Phase::idle});
  if (world_.cluster().is_virtual() || scenario_.run.age) stepper_.idle_until(now() + idle);
  if (stepper_.is_running()) world_.begin();
} catch (const CannotRun&) {
  if (std::ranges::none_of(world_.evaluate_so_far().all, [](const checks::EvaluatedFinding& each) {
        return each.status == checks::FindingStatus::fails ||
               (each.status <= checks::FindingStatus::follows && each.spec->name == checks::kCrashes);
      }))
    throw;
  stepper_.stop_at_failure();
}

/// Detects whether the reads pick up numbers that the program generates itself. Clients write the numbers 1,
/// 2, 3 and so on, so such a number could be mistaken for a write. A fault-free reference run decides that,
/// but it is made only if there is a symptom:
///  - A read shows a number twice, as when database row ids coincide with the numbers of writes.
///  - A write seems to arrive late, at a time when a slow counter inside the program could have reached its
///    number.
///
/// A fast counter needs no reference run: it exceeds the number of the last write during this run, which
/// exposes it.
void Execution::detect_own_numbers() {
  const history::ObservedVersions& observed = world_.history().observed_versions();
  if (!scenario_.programs.server || scenario::generates_own_writes(scenario_) ||
      scenario::is_map(scenario_) || follow_ups::is_follow_up(scenario_) ||
      !world_.history().ambiguity().empty())
    return;
  const Duration age = world_.cluster().began();
  const bool may_count = scenario::reads_any_number(scenario_) && !scenario_.faults.empty();
  Tick latest = 0;
  for (VersionIndex index = 0; may_count && index < observed.versions(); ++index)
    for (NodeId node = 0; node < observed.nodes(); ++node)
      if (const Tick seen = observed.trail(index, node).seen;
          seen != kNever && seen > observed.write(index).asked + kSecond &&
          (age + seen) / (index + 1) >= (age + now()) / (observed.versions() + 2))
        latest = std::max(latest, seen);
  if (latest == 0 && !observed.has_repeats()) return;
  if (const auto ambiguity =
          follow_up_runs_.to(follow_ups::fault_free_numbers(scenario_, latest)).measured.own_numbers;
      ambiguity && !ambiguity->text.empty())
    world_.history().add(*ambiguity);
}

/// Keeps observing the idle cluster while a check is undecided, for example about high traffic or growing
/// resource usage. The check needs a reference run to compare with. Most cases are resolved by a cheap
/// reference run without writes, and a short observation. Only the others get a reference run that has the
/// same writes and lasts as long as this run, and up to `kMax` of observation.
void Execution::observe_while_undecided() {
  constexpr Duration kMax = 5 * kMinute;
  if (scenario_.plan.limits.ending != scenario::RunEnding::full || recovery_.has_ended_early() ||
      scenario_.faults.empty() || world_.evaluate_so_far().has_new_failure())
    return;
  for (const bool has_writes : {false, true}) {
    const std::optional<history::FaultFreeReference> fault_free =
        stepper_.is_running() && world_.checks().are_undecided() ? traffic_without_faults(has_writes)
                                                                 : std::nullopt;
    if (!fault_free) return;
    world_.history().add(*fault_free);
    world_.history().add(history::PhaseChange{now(), history::Phase::rest});
    stepper_.step_until(now() + (has_writes ? kMax : 2 * history::FaultFreeReference::kWindow),
                        [this] { return world_.checks().are_undecided() ? now() + kSecond : 0; });
  }
}

/// Gives the checks a fault-free traffic measurement, if they need one for their final findings.
void Execution::add_last_reference() {
  if (stepper_.is_interrupted() || follow_ups::is_follow_up(scenario_) || !world_.checks().need_reference())
    return;
  if (const auto fault_free = traffic_without_faults(false)) world_.history().add(*fault_free);
}

/// Measures the traffic of a fault-free cluster. Returns nothing if that cluster does not run, or after an
/// interruption. The reference cluster includes every node that ever joined, since surviving nodes may take
/// over the traffic of dead ones.
std::optional<history::FaultFreeReference> Execution::traffic_without_faults(bool has_writes) {
  NodeId joined = 0;
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
    joined += world_.history().lifecycles().of(node).has_joined ? 1U : 0U;
  return follow_up_runs_
      .to(follow_ups::fault_free_traffic(scenario_, std::max<NodeId>(joined, 1), has_writes, now()))
      .measured.traffic;
}

/// Whether a finding explains why clients observed no write. Usually the cause is a wrong description, but it
/// can also be a crash, another safety violation, or containers that violate an invariant and refuse writes.
bool Execution::explains_empty_reads() {
  const metrics::ProgramResult& run_result = world_.run_result();
  const auto is_safety_violation = [](const checks::EvaluatedFinding& each) {
    return each.status == checks::FindingStatus::fails && !each.spec->may_recover;
  };
  return run_result.count_of(checks::kCrashes) > 0 ||
         std::ranges::any_of(world_.evaluate_so_far().all, is_safety_violation) ||
         (scenario::has_containers(scenario_.programs) && world_.client().do_writes_fail() &&
          run_result.count_of(checks::kBroken) > 0);
}

/// Returns why the run stopped before its last phase, or nothing if it was completed.
std::optional<std::string> Execution::why_broken_off() {
  if (stepper_.is_running()) return std::nullopt;
  return world_.run_result().cut_short ? checks::why_cut_short(world_.run_result()) : "the run ended early";
}

}  // namespace hearsay::harness
