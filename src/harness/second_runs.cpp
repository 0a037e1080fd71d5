#include "harness/second_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <utility>

#include "base/errors.hpp"
#include "checks/crashes.hpp"
#include "checks/judging/signature.hpp"
#include "checks/judging/verify.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

using metrics::Finding;
using scenario::Scenario;

/// All that a fault-free run depends on.
std::string identity_of(Scenario fault_free) {
  std::string text =
      fmt::format("{} {} {} {} {} {} {} {} {}\n", name_of(fault_free.programs.purpose),
                  fault_free.programs.workload, static_cast<int>(fault_free.cluster.commit),
                  fault_free.run.length, fault_free.cluster.nodes, fault_free.publish.versions,
                  fault_free.publish.interval, fault_free.publish.keys, workload::clients_of(fault_free));
  text += fmt::format("{}\n", fault_free.programs.unused_numbers);
  for (const std::string* command : scenario::commands_in(fault_free)) text += *command + '\n';
  if (!fault_free.written) return text;
  // Neither "durable" nor "time" changes a run without faults.
  for (const auto& [key, value] : scenario::keys_of(*fault_free.written))
    if ((scenario::is_of_program(key) || scenario::role_of(key) == scenario::KeyRole::network) &&
        key != "nodes.durable" && key != "nodes.time")
      text += fmt::format("{} = {:?}\n", key, value);
  return text;
}

/// How long a server's run lasts with all its faults.
Duration length_with_faults(const Scenario& scenario) {
  Duration length = scenario.run.length;
  if (!scenario.programs.server) return length;
  for (const scenario::Fault& fault : scenario.faults) length = std::max(length, fault.window.at);
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  return outage ? std::max(length, outage->heals) : length;
}

}  // namespace

void SecondRuns::report(metrics::ProgramResult& found) const {
  found.effort += effort_;
  for (const auto& [changes, result] : answers_)
    found.waits.of_controls = std::max(found.waits.of_controls, result.quiet);
}

OneRun SecondRuns::run(const Scenario& prepared) {
  OneRun made = run_(prepared);
  effort_ += made.outcome.programs.value().effort;
  return made;
}

/// Measures a yardstick once for all runs of the process. A thread that needs it meanwhile waits for the
/// answer. If the run has no measurement, the next call tries again.
OneRun SecondRuns::run_shared(const Scenario& fault_free) {
  static std::mutex of_all;
  static std::map<std::string, std::pair<std::mutex, OneRun>> all;
  const std::string identity = identity_of(fault_free);
  std::unique_lock lock(of_all);
  auto& [own, made] = all[identity];
  lock.unlock();
  const std::scoped_lock measuring(own);
  if (!made.fault_free && !made.writers && !made.own_numbers && !made.use_of_disk) made = run_(fault_free);
  effort_.add(name_of(fault_free.programs.purpose), made.outcome.programs.value().effort.total(),
              std::hash<std::string>()(identity) | 1);
  return {.fault_free = made.fault_free,
          .writers = made.writers,
          .own_numbers = made.own_numbers,
          .use_of_disk = made.use_of_disk};
}

// ---- Yardsticks.

std::optional<history::FaultFreeReference> SecondRuns::fault_free(NodeId nodes, bool has_writes, Duration age,
                                                                  std::optional<std::uint64_t> budget) try {
  Scenario fault_free = prepare(scenario_, {Purpose::calm_traffic});
  if (fault_free.programs.groups.empty() && fault_free.network.groups.empty())
    fault_free.cluster.nodes = nodes;
  fault_free.seed = 1;
  if (scenario_.run.age) age += workload::idle_time(scenario_);
  if (has_writes) fault_free.run.length = (age / kMinute + 1) * kMinute;
  fault_free.programs.meters_usage = has_writes;
  fault_free.clients = {.count = scenario_.clients.count, .reads = 0};
  fault_free.clients.budget = budget;
  fault_free.programs.durable = true;
  fault_free.publish.deadline = kMinute;
  if (!has_writes || fault_free.publish.versions == 0) {
    fault_free.publish.versions = 0;
    fault_free.publish.interval = kSecond;
  }
  std::optional<history::FaultFreeReference> answer = run_shared(fault_free).fault_free;
  if (answer) answer->has_writes = has_writes;
  return answer;
} catch (const CannotRun&) {
  return {};
}

NodeId SecondRuns::writers() {
  Scenario fault_free = prepare(scenario_, {Purpose::calm_writers});
  fault_free.seed = 1;
  fault_free.publish.versions = 1;
  fault_free.publish.interval = kSecond;
  return run_shared(fault_free).writers.value_or(0);
}

std::optional<history::Ambiguity> SecondRuns::own_numbers(Tick until) try {
  constexpr std::uint64_t kWrites = 3;
  Scenario shifted = prepare(scenario_, {Purpose::calm_numbers});
  shifted.seed = 1;
  shifted.programs.unused_numbers = scenario_.publish.versions + 1;
  shifted.publish.versions = kWrites;
  shifted.run.length =
      ((workload::idle_time(scenario_) + until + Duration{kWrites + 1} * shifted.publish.interval) / kMinute +
       1) *
      kMinute;
  const std::optional<history::Ambiguity> answer = run_shared(shifted).own_numbers;
  return answer && !answer->text.empty() ? answer : std::nullopt;
} catch (const CannotRun&) {
  return {};
}

/// A program that makes its own messages has no run without writes.
StoresWrites SecondRuns::stores_writes() try {
  using enum StoresWrites;
  if (scenario::makes_messages(scenario_)) return yes;
  constexpr std::uint64_t kWrites = 10;
  Scenario fault_free = prepare(scenario_, {Purpose::calm_files});
  fault_free.seed = 1;
  fault_free.publish.versions = kWrites;
  fault_free.run.length = (length_with_faults(scenario_) / kMinute + 1) * kMinute;
  const auto use_with = [&](Duration interval) {
    fault_free.publish.interval = interval;
    return run_shared(fault_free).use_of_disk;
  };
  const std::optional<UseOfDisk> with = use_with(kSecond);
  if (!with || with->serves_again) return yes;
  if (with->synced_files.empty()) return no;
  const std::optional<UseOfDisk> without =
      use_with(kHour + fault_free.run.length * 2);  // It ends before a write.
  return without && std::ranges::includes(without->synced_files, with->synced_files) ? unknown : yes;
} catch (const CannotRun&) {
  return StoresWrites::yes;
}

std::optional<history::FaultFreeWrites> SecondRuns::writes(Duration wait) try {
  Scenario fault_free = prepare(scenario_, {Purpose::calm_writes});
  fault_free.run = {.length = length_with_faults(scenario_), .age = scenario_.run.age};
  fault_free.clients.quiet = wait;
  return run(fault_free).writes;
} catch (const CannotRun&) {
  return {};
}

std::string SecondRuns::why_blind() {
  constexpr std::uint64_t kEnough = 3;
  Scenario fault_free = prepare(scenario_, {Purpose::calm_reads});
  fault_free.publish.versions = std::min(fault_free.publish.versions, kEnough);
  return run(fault_free).why_blind;
}

// ---- Causes.

checks::ControlResult SecondRuns::control(const Scenario& prepared) try {
  metrics::ProgramResult found = run(prepared).outcome.programs.value();
  return {.has_run = !found.cut_short,
          .quiet = found.waits.needed ? found.waits.needed->quiet : 0,
          .findings = std::move(found.findings)};
} catch (const CannotRun&) {
  return {};
}

/// The run lasts as long as with all faults. Its findings name the faults by their places in our scenario.
const checks::ControlResult& SecondRuns::with(Purpose purpose, const Changes& changes) {
  const auto [answer, is_new] = answers_.try_emplace(changes);
  checks::ControlResult& result = answer->second;
  if (!is_new || scenario_.programs.is_second_run) return result;
  Scenario other = prepare(scenario_, {purpose});
  other.run = {.length = length_with_faults(scenario_), .age = scenario_.run.age};
  std::erase_if(other.expectations,
                [](const auto& each) { return each.condition.metric == scenario::MetricId::recovery; });
  other.faults.clear();
  std::vector<FaultId> our_ids = {kNoFault};  // by the id that a fault has in the other run
  for (std::size_t i = 0; i < scenario_.faults.size(); ++i)
    if (const auto id = static_cast<FaultId>(i + 1); !changes.first.contains(id)) {
      const scenario::Fault& fault = scenario_.faults[i];
      other.faults.push_back(changes.second.contains(id) ? faults::kind_of(fault).without_excuse(fault)
                                                         : fault);
      our_ids.push_back(id);
    }
  result = control(other);
  for (Finding& finding : result.findings)
    for (const FaultId id : std::exchange(finding.blamed, {})) finding.blamed.insert(our_ids.at(id));
  return result;
}

const checks::ControlResult& SecondRuns::without(std::span<const history::Excuse> excuses) {
  Changes changes;
  for (const history::Excuse& excuse : excuses)
    for (const FaultId fault : excuse.faults)
      if (fault != kNoFault) {
        const bool can_stay = excuse.node && excuse.cause != history::Excuse::Cause::dead_seed &&
                              faults::kind_of(scenario_.faults.at(fault - 1U)).without_excuse != nullptr;
        (can_stay ? changes.second : changes.first).insert(fault);
      }
  return with(Purpose::without_excuse, changes);
}

void SecondRuns::verify_causes(metrics::HintSource& memory, metrics::ProgramResult& found) {
  const auto run_without = [this](const std::set<FaultId>& faults) -> const checks::ControlResult& {
    return with(Purpose::without_blamed, {faults, {}});
  };
  checks::verify_causes(scenario_, memory, run_without, found);
}

/// Crashes inside a wrapper may turn out to be the same. Only the first of those stays.
void SecondRuns::add_stacks(std::vector<Finding>& findings) {
  const auto needs_stack = [this](const Finding& each) {
    return each.lacks_frame() || (each.exit && scenario_.programs.keeps_run_log);
  };
  Scenario traced = scenario_;
  RunRequest request = {Purpose::stacks};
  for (const Finding& finding : findings) {
    if (!needs_stack(finding)) continue;
    traced.programs.traced.push_back({finding.node, finding.at});
    request.has_short_hangs |= finding.exit->by == ProcessExit::Cause::hang;
  }
  if (traced.programs.traced.empty()) return;

  std::vector<Finding> others = control(prepare(std::move(traced), request)).findings;
  std::set<std::string> seen;
  std::vector<Finding> all;
  for (Finding& finding : findings) {
    const auto other = std::ranges::find_if(
        others, [&](const Finding& each) { return each.exit && checks::is_same_event(each, finding); });
    if (needs_stack(finding) && other != others.end()) {
      finding.exit->stack = std::exchange(other->exit, {})->stack;
      checks::name_by_stack(finding);
    }
    if (!finding.exit || finding.counts_as.empty() ||
        seen.insert(finding.counts_as + checks::signature_of(finding)).second)
      all.push_back(std::move(finding));
  }
  findings = std::move(all);
}

}  // namespace hearsay::harness
