#include "harness/follow_ups.hpp"

#include <algorithm>
#include <utility>

#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness::follow_ups {
namespace {

using scenario::FollowUpLevel;
using scenario::ReferenceKind;
using scenario::RunEnding;
using scenario::RunLimits;

Scenario named(Scenario scenario, std::string_view name) {
  scenario.plan.limits.name = name;
  return scenario;
}

/// Returns `scenario` as an internal follow-up run with `limits`: it keeps no logs, never stops for a
/// debugger, has no traffic limit, and starts only indispensable follow-up runs.
Scenario without_output(Scenario scenario, RunLimits limits) {
  limits.follow_up_level = FollowUpLevel::least;
  limits.writes_after_loss = false;
  scenario.plan.limits = std::move(limits);
  scenario.programs.logs.clear();
  scenario.plan.keeps_run_log = false;
  scenario.plan.stop.reset();
  scenario.plan.traffic_limit.reset();
  scenario.plan.is_checked = false;
  scenario.clients.traffic_limit.reset();
  return scenario;
}

Scenario fault_free_scenario(const Scenario& parent, std::string_view name, ReferenceKind reference_kind) {
  Scenario made = without_output(parent, {.name = name, .reference_kind = reference_kind});
  made.faults.clear();
  made.expectations.clear();
  made.run = {.age = parent.run.age};
  made.plan.follows.reset();
  made.programs.checks.parameters.erase("check");
  return made;
}

/// Returns how long the load phase of `scenario` lasts. For servers, that includes the time until all faults
/// have ended.
Duration length_with_faults(const Scenario& scenario) {
  Duration length = scenario.run.length;
  if (!scenario.programs.server) return length;
  for (const scenario::Fault& fault : scenario.faults) length = std::max(length, fault.window.at);
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  return outage ? std::max(length, outage->heals) : length;
}

/// Rounds `time` up to the next whole minute, so that more runs can share one cached reference run.
Duration next_minute(Duration time) { return (time / kMinute + 1) * kMinute; }

/// Returns `scenario` as one of the runs that shrink a failure. A search found that failure, so these runs
/// must be evaluated by the same rules as the search's runs.
Scenario in_minimizer(Scenario scenario, RunLimits limits, std::string_view name,
                      FollowUpLevel follow_up_level) {
  limits.follow_up_level = follow_up_level;
  limits.writes_after_loss = false;
  limits.checks_overlapping_actions = true;
  scenario.plan.limits = std::move(limits);
  return named(std::move(scenario), name);
}

void take_back_early_ends(RunLimits& limits) {
  limits.ending = RunEnding::full;
  limits.ends_at_failure = false;
  limits.seen.clear();
}

}  // namespace

Scenario fault_free_traffic(const Scenario& parent, NodeId nodes, bool has_writes, Duration age,
                            std::optional<std::uint64_t> budget) {
  Scenario made = fault_free_scenario(parent, "calm_traffic", ReferenceKind::traffic);
  if (made.programs.groups.empty() && made.network.groups.empty()) made.cluster.nodes = nodes;
  if (std::exchange(made.run.age, {})) age += workload::idle_time(parent);
  if (has_writes) made.run.length = next_minute(age);
  made.seed = 1;
  made.plan.meters_usage = has_writes;
  made.clients = {.count = parent.clients.count, .reads = 0};
  made.clients.budget = budget;
  made.programs.durable = true;
  made.publish.deadline = kMinute;
  if (!has_writes || made.publish.versions == 0) {
    made.publish.versions = 0;
    made.publish.interval = kSecond;
  }
  return made;
}

Scenario fault_free_writers(const Scenario& parent) {
  Scenario made = fault_free_scenario(parent, "calm_writers", ReferenceKind::writers);
  made.seed = 1;
  made.publish.versions = 1;
  made.publish.interval = kSecond;
  return made;
}

Scenario fault_free_writes(const Scenario& parent, Duration wait) {
  Scenario made = fault_free_scenario(parent, "calm_writes", ReferenceKind::writes);
  made.run.length = length_with_faults(parent);
  made.clients.recovery_period = wait;
  return made;
}

Scenario fault_free_numbers(const Scenario& parent, Tick until) {
  constexpr std::uint64_t kWrites = 3;
  Scenario made = fault_free_scenario(parent, "calm_numbers", ReferenceKind::own_numbers);
  made.seed = 1;
  made.plan.unused_numbers = parent.publish.versions + 1;
  made.publish.versions = kWrites;
  made.run.age.reset();
  made.run.length =
      next_minute(workload::idle_time(parent) + until + Duration{kWrites + 1} * made.publish.interval);
  return made;
}

Scenario fault_free_files(const Scenario& parent, bool has_writes) {
  constexpr std::uint64_t kWrites = 10;
  Scenario made = fault_free_scenario(parent, "calm_files", ReferenceKind::disks);
  made.seed = 1;
  made.publish.versions = kWrites;
  made.run.length = next_minute(length_with_faults(parent));
  // Without `has_writes`, the interval is so long that the run ends before the first write.
  made.publish.interval = has_writes ? kSecond : kHour + made.run.length * 2;
  return made;
}

Scenario fault_free_reads(const Scenario& parent) {
  constexpr std::uint64_t kEnough = 3;
  Scenario made = fault_free_scenario(parent, "calm_reads", ReferenceKind::none);
  made.publish.versions = std::min(made.publish.versions, kEnough);
  return made;
}

Scenario without_tolerance(const Scenario& parent, const std::set<FaultId>& gone,
                           const std::set<FaultId>& harmless) {
  const RunLimits& own = parent.plan.limits;
  Scenario made = without_output(parent, {.name = "without_excuse",
                                          .may_extend_wait = own.may_extend_wait,
                                          .longest_wait = own.longest_wait,
                                          .open_until = own.open_until,
                                          .has_short_hangs = own.has_short_hangs,
                                          .checks_overlapping_actions = own.checks_overlapping_actions});
  made.run = {.length = length_with_faults(parent), .age = parent.run.age};
  std::erase_if(made.expectations,
                [](const auto& each) { return each.condition.metric == scenario::MetricId::recovery; });
  made.faults.clear();
  FaultId id = kNoFault;
  for (const scenario::Fault& fault : parent.faults)
    if (!gone.contains(++id))
      made.faults.push_back(harmless.contains(id) ? faults::kind_of(fault).without_tolerance(fault) : fault);
  return made;
}

Scenario without_attributed_faults(const Scenario& parent, const std::set<FaultId>& gone) {
  return named(without_tolerance(parent, gone, {}), "without_blamed");
}

Scenario longer_recovery_period(Scenario parent) {
  parent.clients.recovery_period = 2 * parent.publish.deadline;
  return named(std::move(parent), "longer_quiet");
}

/// Faults without an end are stopped soon after the last write. The parent run, which read the nodes
/// frequently, has already checked their long-term effect.
Scenario untimed(Scenario parent) {
  parent.clients.timed = false;
  parent.plan.limits.open_until = scenario::last_deadline(parent) - parent.publish.deadline + kSecond;
  return named(std::move(parent), "untimed");
}

Scenario in_memory(Scenario parent) {
  parent.programs.durable = false;
  return named(std::move(parent), "in_memory");
}

Scenario later_date(Scenario parent, std::int64_t date) {
  parent.programs.date = date;
  parent.programs.logs.clear();
  parent.plan.stop.reset();
  return named(std::move(parent), "later_date");
}

Scenario replay(Scenario parent) {
  parent.programs.logs.clear();
  parent.plan.stop.reset();
  return named(std::move(parent), "replay");
}

Scenario stacks(Scenario parent, std::vector<scenario::TracedExit> ends, bool has_hang) {
  RunLimits limits = parent.plan.limits;
  limits.name = "stacks";
  limits.has_short_hangs |= has_hang;
  limits.confirms_hang_of.reset();
  parent.plan.traced = std::move(ends);
  return without_output(std::move(parent), std::move(limits));
}

Scenario full_ending(Scenario parent) {
  take_back_early_ends(parent.plan.limits);
  return named(std::move(parent), "full_ending");
}

Scenario confirm_hang(Scenario parent, NodeId node) {
  parent.plan.limits.confirms_hang_of = node;
  return named(std::move(parent), "confirm_hang");
}

Scenario milder_faults(Scenario parent) { return named(std::move(parent), "milder_faults"); }

Scenario longer_wait(Scenario parent) {
  take_back_early_ends(parent.plan.limits);
  parent.plan.limits.may_extend_wait = false;
  return named(std::move(parent), "longer_wait");
}

Scenario original(Scenario failing) {
  return in_minimizer(std::move(failing), {}, "original", FollowUpLevel::causes);
}

Scenario candidate(Scenario smaller, RunLimits limits) {
  return in_minimizer(std::move(smaller), std::move(limits), "candidate", FollowUpLevel::signatures);
}

Scenario smallest(Scenario found, RunLimits limits) {
  return in_minimizer(std::move(found), std::move(limits), "smallest", FollowUpLevel::causes);
}

Scenario nearest_pass(Scenario similar, bool has_short_hangs) {
  return without_output(
      std::move(similar),
      {.name = "nearest_pass", .has_short_hangs = has_short_hangs, .ends_at_failure = true});
}

}  // namespace hearsay::harness::follow_ups
