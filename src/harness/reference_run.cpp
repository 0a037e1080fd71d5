#include "harness/reference_run.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "host/errors.hpp"

namespace hearsay::harness {

Measurements ReferenceRun::measure() try {
  switch (scenario_.plan.limits.reference_kind) {
    case scenario::ReferenceKind::traffic:
      return {.traffic = measure_traffic()};
    case scenario::ReferenceKind::writers:
      return {.writers = count_writers()};
    case scenario::ReferenceKind::writes:
      return {.writes = measure_writes()};
    case scenario::ReferenceKind::own_numbers:
      return {.own_numbers = read_own_numbers()};
    default:
      return {.disks = watch_disks()};
  }
} catch (const host::Abandoned&) {
  return {};
}

/// Returns how many nodes accept a write, or nothing if the run is interrupted.
std::optional<NodeId> ReferenceRun::count_writers() {
  constexpr std::uint32_t kTries = 3;
  start();
  if (!stepper_.is_running()) return stepper_.is_interrupted() ? std::nullopt : std::optional<NodeId>(0);
  world_.heal();
  world_.history().add(history::PhaseChange{now(), history::Phase::after});
  stepper_.step_until(kNever, [this] { return world_.last_writes().tries() >= kTries ? 0 : kNever; });
  return stepper_.is_interrupted() ? std::nullopt : std::optional(world_.last_writes().accepting_nodes());
}

/// Runs the workload, and then measures which share of the new writes arrives, and how fast.
std::optional<history::FaultFreeWrites> ReferenceRun::measure_writes() {
  run_workload(workload::idle_time(scenario_));
  if (stepper_.is_running()) execution_.new_writes().write_once();
  execution_.new_writes().await_arrivals(scenario_.clients.recovery_period.value(),
                                         history::Arrivals::kSample, true);
  if (!stepper_.is_running()) return {};
  const history::Arrivals& arrivals = world_.history().arrivals();
  return history::FaultFreeWrites{arrivals.shares(), !arrivals.misses().empty(),
                                  arrivals.longest_delay().length()};
}

/// Returns the evidence, if any, that reads show numbers which the program generated itself, and which could
/// be mistaken for the numbers that clients write.
std::optional<history::Ambiguity> ReferenceRun::read_own_numbers() {
  start();
  stepper_.step_until(scenario_.run.length);
  if (stepper_.is_running()) execution_.recovery().read();
  return stepper_.is_interrupted() ? std::nullopt
                                   : std::optional(history::Ambiguity{world_.history().ambiguity()});
}

/// Finds out which changed files the nodes sync, and whether any write survives a restart of all nodes.
std::optional<PersistenceEvidence> ReferenceRun::watch_disks() {
  start();
  stepper_.step_until(scenario_.run.length);
  if (!stepper_.is_running()) return {};
  PersistenceEvidence use = {world_.cluster().changed_files(), false};
  std::erase_if(use.synced_files, [&](const std::string& file) { return !world_.cluster().is_synced(file); });
  const history::ObservedVersions& observed = world_.history().observed_versions();
  if (observed.versions() == 0) return use;
  world_.restart_all();
  stepper_.step_until(now() + kMinute);
  if (stepper_.is_running()) execution_.recovery().read();
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    for (NodeId node = 0; node < observed.nodes(); ++node)
      use.survives_restart |= observed.is_shown_since_kill(index, node);
  return stepper_.is_running() ? std::optional(use) : std::nullopt;
}

/// Runs the workload, and then measures the traffic and connectivity of the idle cluster for a minute. Also
/// records the resource usage, and how long writes took to spread.
std::optional<history::FaultFreeReference> ReferenceRun::measure_traffic() {
  world_.history().add_observer(*this);
  // The cluster idles first, since a write during the initial handshakes would act like a fault.
  run_workload(history::FaultFreeReference::kWindow);
  if (stepper_.is_running()) execution_.recovery().wait(execution_.load().fault_free_since());

  history::FaultFreeReference fault_free = {
      .has_writes = scenario_.plan.meters_usage, .spread = 0, .loses_writes = world_.settles() == kNever};
  const history::ObservedVersions& observed = world_.history().observed_versions();
  bool has_spread = false;
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    for (NodeId node = 0; node < observed.nodes(); ++node)
      if (const Tick seen = observed.trail(index, node).seen; seen != kNever) {
        fault_free.spread = std::max(fault_free.spread, seen - observed.write(index).asked);
        has_spread |= node != observed.write(index).node;
      }
  if (fault_free.loses_writes && !has_spread) fault_free.spread = kNever;
  fault_free.is_connected = true;
  for (const Tick end = now() + kMinute; stepper_.is_running() && now() < end;) {
    const std::uint64_t before = world_.commit_counter().messages().sent;
    stepper_.step_until(now() + history::FaultFreeReference::kWindow);
    fault_free.packets = std::max(fault_free.packets, world_.commit_counter().messages().sent - before);
    if (now() == end || now() == end - kMinute / 2)
      fault_free.is_connected &= world_.history().islands_since(now() - kMinute / 2).empty();
  }
  fault_free.usage = std::move(usages_);
  return stepper_.is_running() ? std::optional(fault_free) : std::nullopt;
}

void ReferenceRun::run_workload(Duration idle) {
  execution_.start(idle);
  if (stepper_.is_running()) execution_.load().run();
  if (stepper_.is_running()) world_.heal();
}

void ReferenceRun::observe(const history::HistoryEvent& record) {
  if (const auto* usage = std::get_if<metrics::ResourceUsage>(&record)) usages_.push_back(*usage);
}

}  // namespace hearsay::harness
