#include "harness/answers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <ranges>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "faults/kinds.hpp"
#include "harness/questions.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

using scenario::Scenario;
using scenario::ReferenceKind;

/// All that a yardstick with a fixed seed depends on.
std::string identity_of(Scenario fault_free) {
  std::string text =
      fmt::format("{} {} {} {} {} {} {} {} {}\n", fault_free.plan.limits.name, fault_free.programs.workload,
                  static_cast<int>(fault_free.cluster.commit), fault_free.run.length,
                  fault_free.cluster.nodes, fault_free.publish.versions, fault_free.publish.interval,
                  fault_free.publish.keys, workload::clients_of(fault_free));
  text += fmt::format("{} {}\n", fault_free.plan.unused_numbers, workload::idle_time(fault_free));
  for (const std::string* command : scenario::commands_in(fault_free)) text += *command + '\n';
  if (!fault_free.written) return text;
  // Neither "durable" nor "time" changes a run without faults.
  for (const auto& [key, value] : scenario::keys_of(*fault_free.written))
    if ((scenario::is_of_program(key) || scenario::role_of(key) == scenario::KeyRole::network) &&
        key != "nodes.durable" && key != "nodes.time")
      text += fmt::format("{} = {:?}\n", key, value);
  return text;
}

}  // namespace

void Answers::report(metrics::ProgramResult& found) const {
  found.effort += effort_;
  for (const checks::LoggedControl* const each : controls())
    found.waits.of_controls = std::max(found.waits.of_controls, each->result.recovery_period);
}

std::vector<const checks::LoggedControl*> Answers::controls() const {
  std::vector<const checks::LoggedControl*> all;
  for (const checks::LoggedControl& each : controls_ | std::views::values) all.push_back(&each);
  return all;
}

OneRun Answers::attempt(const Scenario& question) const try {
  return run_(question);
} catch (const CannotRun& error) {
  return {.refusal = error.what()};
}

OneRun Answers::to(const Scenario& question) {
  const ReferenceKind reference_kind = question.plan.limits.reference_kind;
  if (reference_kind != ReferenceKind::none && reference_kind != ReferenceKind::writes) return shared(question);
  OneRun made = attempt(question);
  effort_ += made.found().effort;
  return made;
}

/// A thread that needs the yardstick meanwhile waits for the answer. If the run has no measurement, the next
/// call tries again.
OneRun Answers::shared(const Scenario& reference_kind) {
  static std::mutex of_all;
  static std::map<std::string, std::pair<std::mutex, OneRun>> all;
  const std::string identity = identity_of(reference_kind);
  std::unique_lock lock(of_all);
  auto& [own, made] = all[identity];
  lock.unlock();
  const std::scoped_lock measuring(own);
  if (!made.measured.has_any()) made = attempt(reference_kind);
  effort_.add(reference_kind.plan.limits.name, made.found().effort.total(),
              std::hash<std::string>()(identity) | 1);
  return {.refusal = made.refusal, .measured = made.measured};
}

const checks::ControlResult& Answers::control(const Scenario& asking, const Changes& changes,
                                              const Scenario& question) {
  const auto [answer, is_new] = controls_.try_emplace(changes);
  checks::ControlResult& result = answer->second.result;
  if (!is_new || asking.plan.limits.asks == scenario::Asks::least) return result;
  OneRun made = to(question);
  metrics::ProgramResult& found = made.found();
  result = {.has_run = made.refusal.empty() && !found.cut_short && !made.outcome.interrupted,
            .recovery_period = found.waits.needed ? found.waits.needed->recovery_period : 0,
            .findings = std::move(found.findings)};
  answer->second.logged = std::move(made.logged);

  std::vector<FaultId> our_ids;  // by the id that a fault has in the other run
  for (std::size_t id = kNoFault; id <= asking.faults.size(); ++id)
    if (!changes.first.contains(static_cast<FaultId>(id))) our_ids.push_back(static_cast<FaultId>(id));
  for (metrics::Finding& finding : result.findings)
    for (const FaultId id : std::exchange(finding.attributed_faults, {})) finding.attributed_faults.insert(our_ids.at(id));
  return result;
}

const checks::ControlResult& Answers::without_tolerances(const Scenario& asking,
                                                      std::span<const history::Tolerance> tolerances) {
  Changes changes;
  for (const history::Tolerance& tolerance : tolerances)
    for (const FaultId fault : tolerance.faults)
      if (fault != kNoFault) {
        const bool can_stay = tolerance.node && tolerance.cause != history::Tolerance::Cause::dead_seed &&
                              faults::kind_of(asking.faults.at(fault - 1U)).without_tolerance != nullptr;
        (can_stay ? changes.second : changes.first).insert(fault);
      }
  return control(asking, changes, questions::without_tolerance(asking, changes.first, changes.second));
}

const checks::ControlResult& Answers::without_faults(const Scenario& asking, const std::set<FaultId>& gone) {
  Changes changes = {gone, {}};
  changes.first.erase(kNoFault);
  return control(asking, changes, questions::without_attributed_faults(asking, gone));
}

}  // namespace hearsay::harness
