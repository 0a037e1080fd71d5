#include "harness/follow_up_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <ranges>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "faults/kinds.hpp"
#include "harness/follow_ups.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

using scenario::ReferenceKind;
using scenario::Scenario;

/// Returns the cache key of a reference run that all seeds share: everything that its measurement depends on.
std::string identity_of(Scenario fault_free) {
  std::string text =
      fmt::format("{} {} {} {} {} {} {} {} {}\n", fault_free.plan.limits.name, fault_free.programs.workload,
                  static_cast<int>(fault_free.cluster.commit), fault_free.run.length,
                  fault_free.cluster.nodes, fault_free.publish.versions, fault_free.publish.interval,
                  fault_free.publish.keys, workload::clients_of(fault_free));
  text += fmt::format("{} {}\n", fault_free.plan.unused_numbers, workload::idle_time(fault_free));
  for (const std::string* command : scenario::commands_in(fault_free)) text += *command + '\n';
  if (!fault_free.written) return text;
  // The keys `durable` and `time` are left out, since they do not change a fault-free run.
  for (const auto& [key, value] : scenario::keys_of(*fault_free.written))
    if ((scenario::is_of_program(key) || scenario::role_of(key) == scenario::KeyRole::network) &&
        key != "nodes.durable" && key != "nodes.time")
      text += fmt::format("{} = {:?}\n", key, value);
  return text;
}

}  // namespace

void FollowUpRuns::report(metrics::ProgramResult& run_result) const {
  run_result.effort += effort_;
  for (const checks::LoggedControl* const each : controls())
    run_result.waits.longest_control_wait =
        std::max(run_result.waits.longest_control_wait, each->result.recovery_period);
}

std::vector<const checks::LoggedControl*> FollowUpRuns::controls() const {
  std::vector<const checks::LoggedControl*> all;
  for (const checks::LoggedControl& each : controls_ | std::views::values) all.push_back(&each);
  return all;
}

ExecutionResult FollowUpRuns::attempt(const Scenario& follow_up) const try {
  return run_(follow_up);
} catch (const CannotRun& error) {
  return {.refusal = error.what()};
}

ExecutionResult FollowUpRuns::to(const Scenario& follow_up) {
  const ReferenceKind reference_kind = follow_up.plan.limits.reference_kind;
  if (reference_kind != ReferenceKind::none && reference_kind != ReferenceKind::writes)
    return shared(follow_up);
  ExecutionResult execution = attempt(follow_up);
  effort_ += execution.run_result().effort;
  return execution;
}

/// Returns a reference run from the process-wide cache, and executes it on a miss. Other threads that need
/// the same run wait for it. If a run gives no measurement, the next call tries again.
ExecutionResult FollowUpRuns::shared(const Scenario& reference_kind) {
  static std::mutex of_all;
  static std::map<std::string, std::pair<std::mutex, ExecutionResult>> all;
  const std::string identity = identity_of(reference_kind);
  std::unique_lock lock(of_all);
  auto& [own, execution] = all[identity];
  lock.unlock();
  const std::scoped_lock measuring(own);
  if (!execution.measured.has_any()) execution = attempt(reference_kind);
  effort_.add(reference_kind.plan.limits.name, execution.run_result().effort.total(),
              std::hash<std::string>()(identity) | 1);
  return {.refusal = execution.refusal, .measured = execution.measured};
}

const checks::ControlResult& FollowUpRuns::control(const Scenario& parent, const Changes& changes,
                                                   const Scenario& follow_up) {
  const auto [answer, is_new] = controls_.try_emplace(changes);
  checks::ControlResult& result = answer->second.result;
  if (!is_new || parent.plan.limits.follow_up_level == scenario::FollowUpLevel::least) return result;
  ExecutionResult execution = to(follow_up);
  metrics::ProgramResult& run_result = execution.run_result();
  result = {.has_run = execution.refusal.empty() && !run_result.cut_short && !execution.outcome.interrupted,
            .recovery_period = run_result.waits.needed ? run_result.waits.needed->recovery_period : 0,
            .findings = std::move(run_result.findings)};
  answer->second.logged = std::move(execution.logged);

  std::vector<FaultId> our_ids;  // Maps a fault's id in the control run to its id in `parent`.
  for (std::size_t id = kNoFault; id <= parent.faults.size(); ++id)
    if (!changes.first.contains(static_cast<FaultId>(id))) our_ids.push_back(static_cast<FaultId>(id));
  for (metrics::Finding& finding : result.findings)
    for (const FaultId id : std::exchange(finding.attributed_faults, {}))
      finding.attributed_faults.insert(our_ids.at(id));
  return result;
}

const checks::ControlResult& FollowUpRuns::without_tolerances(
    const Scenario& parent, std::span<const history::Tolerance> tolerances) {
  Changes changes;
  for (const history::Tolerance& tolerance : tolerances)
    for (const FaultId fault : tolerance.faults)
      if (fault != kNoFault) {
        const bool can_stay = tolerance.node && tolerance.cause != history::Tolerance::Cause::dead_seed &&
                              faults::kind_of(parent.faults.at(fault - 1U)).without_tolerance != nullptr;
        (can_stay ? changes.second : changes.first).insert(fault);
      }
  return control(parent, changes, follow_ups::without_tolerance(parent, changes.first, changes.second));
}

const checks::ControlResult& FollowUpRuns::without_faults(const Scenario& parent,
                                                          const std::set<FaultId>& gone) {
  Changes changes = {gone, {}};
  changes.first.erase(kNoFault);
  return control(parent, changes, follow_ups::without_attributed_faults(parent, gone));
}

}  // namespace hearsay::harness
