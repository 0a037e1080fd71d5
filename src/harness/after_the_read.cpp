#include "harness/after_the_read.hpp"

#include <algorithm>

#include "base/errors.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/judging/shortfall.hpp"
#include "checks/new_writes.hpp"
#include "faults/heal.hpp"
#include "harness/questions.hpp"

namespace hearsay::harness {

/// The ids of rows repeat the numbers of writes. A slow counter makes writes seem to arrive late. A program
/// that counts fast passes the last write during the run, and so needs no second one.
void AfterTheRead::look_for_own_numbers() {
  const history::ObservedVersions& observed = world_.history().observed_versions();
  if (!scenario_.programs.server || scenario::makes_messages(scenario_) || scenario::is_map(scenario_) ||
      is_answer() || !world_.history().ambiguity().empty())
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
  if (const auto ambiguity = answers_.to(questions::calm_numbers(scenario_, latest)).measured.own_numbers;
      ambiguity && !ambiguity->text.empty())
    world_.history().add(*ambiguity);
}

/// Returns nothing if such a cluster does not run, or if the run is interrupted.
std::optional<history::FaultFreeReference> AfterTheRead::traffic_without_faults(
    NodeId nodes, bool has_writes, std::optional<std::uint64_t> budget) {
  return answers_.to(questions::calm_traffic(scenario_, nodes, has_writes, now(), budget)).measured.traffic;
}

/// Most doubts end when a cluster without writes is as busy, or after a short watch. Only the others are
/// worth a run with the same writes, and of the same age.
void AfterTheRead::rest() {
  constexpr Duration kMax = 5 * kMinute;
  if (limits_.ending != scenario::RunEnding::full || has_ended_early_ || scenario_.faults.empty() ||
      has_new_failure())
    return;
  for (const bool has_writes : {false, true}) {
    const std::optional<history::FaultFreeReference> fault_free =
        goes_on() && world_.checks().are_in_doubt() ? traffic_without_faults(nodes_joined(), has_writes)
                                                    : std::nullopt;
    if (!fault_free) return;
    world_.history().add(*fault_free);
    world_.history().add(history::PhaseChange{now(), history::Phase::rest});
    step_until(now() + (has_writes ? kMax : 2 * history::FaultFreeReference::kWindow),
               [this] { return world_.checks().are_in_doubt() ? now() + kSecond : 0; });
  }
}

void AfterTheRead::add_last_reference() {
  if (interrupted_ || is_answer() || !world_.checks().need_reference()) return;
  if (const auto fault_free = traffic_without_faults(nodes_joined(), false))
    world_.history().add(*fault_free);
}

/// Without faults, no yardstick tells a flood from a program that is busy by design.
bool AfterTheRead::may_flood() const {
  return scenario_.programs.server && !scenario_.faults.empty() && !is_answer();
}

/// The run without faults gets the same budget. If that is too small for it, too, nobody is blamed.
void AfterTheRead::stepped() {
  if (has_failed_ ||
      !(has_spent_budget() ? flood_meter_.is_high(now()) : flood_meter_.has_become_plain(now())))
    return;
  const std::optional<history::FaultFreeReference> fault_free =
      traffic_without_faults(scenario_.cluster.nodes, true, scenario_.clients.budget);
  std::optional<metrics::Finding> flood =
      fault_free ? flood_meter_.flood_beside(*fault_free, now()) : std::nullopt;
  if (!flood) return flood_meter_.accept(now());
  world_.found().add(checks::kCrashes, *std::move(flood));
  world_.found().cut_short = false;  // No larger budget would help.
  has_failed_ = true;
}

/// The survivors of a death may take over the traffic of the dead. So their yardstick has all nodes.
NodeId AfterTheRead::nodes_joined() {
  NodeId joined = 0;
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
    joined += world_.history().lifecycles().of(node).has_joined ? 1U : 0U;
  return std::max<NodeId>(joined, 1);
}

NodeId AfterTheRead::nodes_up() {
  NodeId up = 0;
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node) up += world_.history().is_up(node) ? 1U : 0U;
  return std::max<NodeId>(up, 1);
}

bool AfterTheRead::has_new_failure() {
  return checks::judge(scenario_, world_.found().findings, world_.history().excuses().all())
      .has_new_failure();
}

/// A short ending has the last writes, too, unless the run wants another failure. Without faults, only an
/// expectation asks for them.
bool AfterTheRead::needs_last_writes() {
  if (!scenario::has_last_writes(scenario_)) return false;
  if (scenario_.faults.empty())
    return scenario_.programs.server && expectation_on(checks::kUndelivered, scenario_) != nullptr;
  if (!has_ended_early_) return true;
  return world_.found().waits.is_short &&
         (limits_.wanted.empty() || limits_.wanted == checks::kReadOnly.name ||
          limits_.wanted == checks::kNeverDelivers.name);
}

/// Returns how long the last writes may show this kind of finding. A search waits less for one that it has
/// seen.
Duration AfterTheRead::patience_with(const metrics::FindingKind& kind) {
  const Duration full =
      std::max(transport_of(scenario_).pace(scenario_).quiet, 2 * scenario_.publish.deadline);
  return std::min(full, time_to_count(kind).value_or(full));
}

std::optional<Duration> AfterTheRead::time_to_count(const metrics::FindingKind& kind) {
  if (const auto& brief = scenario_.plan.short_wait; brief && brief->stems.contains(kind.name))
    return brief->length;
  return limits_.time_to_count(kind.name);
}

/// Steady faults are part of the network. If no check has found anything under them, the workload has sampled
/// the delivery already, and one more write of each node is enough. A scenario that asks for the check gets
/// the whole sample.
bool AfterTheRead::has_sampled_delivery() {
  const auto is_steady = [this](const scenario::Fault& each) { return faults::is_steady(each, scenario_); };
  const scenario::Expectation* const asked = expectation_on(checks::kUndelivered, scenario_);
  return limits_.trusts_workload && world_.found().findings.empty() && !scenario_.clients.watch &&
         (asked == nullptr || asked->source != scenario::Expectation::Source::written) &&
         std::ranges::all_of(scenario_.faults, is_steady);
}

void AfterTheRead::write_again() {
  if (!needs_last_writes()) return;
  write_once();
  if (goes_on()) await_writers();
  // `check` ignores a failure that its baseline has, so a lost version must not hide a mute cluster.
  const bool has_only_losses =
      limits_.writes_after_loss &&
      std::ranges::all_of(checks::mistakes_in(world_.found()), [](const metrics::Finding& each) {
        return checks::metric_named(each.metric)->is_loss || each.metric == checks::kDiverged;
      });
  if (scenario_.programs.server &&
      (!has_new_failure() || has_only_losses || limits_.wanted == checks::kNeverDelivers.name))
    repeat_workload();
}

/// A short ending reports no warnings, so it measures no shares. Before a node is blamed, it gets a second,
/// longer wait with Arrivals::kSample more writes. A search skips that once it has confirmed such a failure.
void AfterTheRead::repeat_workload() {
  constexpr std::uint64_t kMinWrites = 2;
  constexpr std::uint64_t kMaxWrites = 10;
  const bool needs_all =
      !scenario_.faults.empty() && (!has_ended_early_ || checks::promises_delivery(scenario_));
  const std::uint64_t of_workload =
      scenario_.publish.versions / std::max<NodeId>(world_.last_writes().takers(), 1);
  const bool is_sampled = needs_all && has_sampled_delivery();
  // The wait would repeat each write that is still on its way.
  if (is_sampled) step_until(now() + kSecond, [] { return kNever; });
  const auto writes = static_cast<std::uint32_t>(
      needs_all && !is_sampled ? std::clamp(of_workload, kMinWrites, kMaxWrites) : 1);
  const auto shortfall = [this] {
    return checks::shortfall_of(scenario_, world_.history().arrivals(), fault_free_writes_);
  };
  const Duration wait = patience_with(checks::kNeverDelivers);
  await_arrivals(wait, writes, needs_all);
  if (const checks::Shortfall first = shortfall();
      goes_on() && (!first.wrong.empty() || (first.lower && !has_ended_early_)))
    measure_fault_free_writes(wait);
  // A server that is slow without faults, too, must not pass for a lossy one. No yardstick then tells the two
  // apart, so the wait ends with five silent minutes.
  const bool seems_lossy = fault_free_writes_ && fault_free_writes_->loses_any &&
                           checks::promises_delivery(scenario_) &&
                           !world_.history().arrivals().misses().empty();
  if ((seems_lossy || !shortfall().wrong.empty()) && !time_to_count(checks::kNeverDelivers))
    await_arrivals(std::max(2 * wait, world_.cluster().is_virtual() ? (seems_lossy ? 10 : 5) * kMinute : 0),
                   writes, needs_all);
  if (goes_on() && !scenario_.faults.empty()) compare_delay(wait);
}

/// Measures how long writes take without faults, if the last writes were slow. The first measurement is
/// cheap, since all runs share it.
void AfterTheRead::compare_delay(Duration wait) {
  const history::Arrivals::Delay& delay = world_.history().arrivals().longest_delay();
  if (!delay.is_long_beside(0)) return;
  const std::optional<history::FaultFreeReference> fault_free = traffic_without_faults(nodes_up(), true);
  if (!fault_free) return;
  world_.history().add(*fault_free);
  if (!fault_free->loses_writes && delay.is_long_beside(fault_free->spread)) measure_fault_free_writes(wait);
}

void AfterTheRead::measure_fault_free_writes(Duration wait) {
  if (fault_free_writes_ || scenario_.faults.empty()) return;
  fault_free_writes_ = answers_.to(questions::calm_writes(scenario_, wait)).measured.writes;
  if (fault_free_writes_) world_.history().add(*fault_free_writes_);
}

void AfterTheRead::write_once() {
  world_.history().add(history::PhaseChange{now(), history::Phase::after});
  step_until(kNever, [this] { return world_.last_writes().tries() > 0 ? 0 : kNever; });
}

/// Some programs take writes only at a leader. So if a node refuses, a run without faults shows how many
/// must take them.
void AfterTheRead::await_writers() {
  const workload::LastWrites& writes = world_.last_writes();
  if (writes.takers() >= writes.nodes() || scenario_.faults.empty()) return;
  const OneRun calm = answers_.to(questions::calm_writers(scenario_));
  if (!calm.refusal.empty()) throw CannotRun(calm.refusal);
  const NodeId writers = calm.measured.writers.value_or(0);
  world_.history().add(history::PhaseChange{.at = now(), .phase = history::Phase::after, .writers = writers});
  step_until(now() + patience_with(checks::kReadOnly),
             [&] { return writes.takers() >= std::min(writers, writes.nodes()) ? 0 : kNever; });
}

/// A node may send its news only once writes have stopped, or work off a queue. So a wait ends with half its
/// length without writes and arrivals. Each wait has a budget of its own.
void AfterTheRead::await_arrivals(Duration wait, std::uint32_t min_writes, bool needs_all) {
  if (!goes_on()) return;
  history::History& history = world_.history();
  extra_budget_ += (history.arrivals().wait() ? 8 : 2) * scenario_.clients.budget.value_or(0);
  // In a map, a retry would overwrite the value that has broken the promise. But nodes that share a key
  // overwrite each other, until they take turns.
  const bool share_keys = !scenario_.programs.owned && scenario_.publish.keys < scenario_.cluster.nodes;
  const bool retries = !scenario::is_map(scenario_) || share_keys || scenario_.faults.empty() ||
                       !checks::promises_delivery(scenario_);
  history.add(history::ArrivalWait{now(), checks::nodes_to_await({scenario_, history, world_.found()}), wait,
                                   min_writes, needs_all, retries});
  Tick until = now() + wait;
  step_until(kNever, [&] {
    until = std::max(until, history.arrivals().last_arrival() + wait / 2);
    if (!world_.last_writes().needs_more()) return history.arrivals().misses().empty() ? 0 : until;
    until = std::max(until, now() + wait / 2);
    return kNever;
  });
}

}  // namespace hearsay::harness
