#include "harness/second_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <utility>

#include "base/errors.hpp"
#include "checks/crashes.hpp"
#include "checks/old_signature.hpp"
#include "checks/signature.hpp"
#include "checks/verify.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "scenario/written.hpp"

namespace hearsay::harness {
namespace {

using metrics::Finding;
using scenario::Scenario;

/// All that a calm run depends on.
std::string identity_of(Scenario calm) {
  std::string text =
      fmt::format("{} {} {} {} {} {}\n", name_of(calm.programs.purpose), calm.run.length, calm.cluster.nodes,
                  calm.publish.versions, calm.publish.interval, calm.publish.keys);
  for (const std::string* command : scenario::commands_in(calm)) text += *command + '\n';
  for (const std::string_view name : {"nodes", "cluster", "network"}) {
    const scenario::Member* member = calm.written ? calm.written->find(name) : nullptr;
    if (member == nullptr || member->node.as<scenario::Table>() == nullptr) continue;
    scenario::Table keys = *member->node.as<scenario::Table>();
    for (const std::string_view key : {"logs", "durable", "time"}) keys.erase(key);
    text += scenario::to_toml(keys);
  }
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

void SecondRuns::report(metrics::Programs& found) const {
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
OneRun SecondRuns::run_shared(const Scenario& calm) {
  static std::mutex of_all;
  static std::map<std::string, std::pair<std::mutex, OneRun>> all;
  const std::string identity = identity_of(calm);
  std::unique_lock lock(of_all);
  auto& [own, made] = all[identity];
  lock.unlock();
  const std::scoped_lock measuring(own);
  if (!made.calm && !made.writers) made = run_(calm);
  effort_.add(name_of(calm.programs.purpose), made.outcome.programs.value().effort.total(),
              std::hash<std::string>()(identity) | 1);
  return {.calm = made.calm, .writers = made.writers};
}

// ---- Yardsticks.

std::optional<history::Calm> SecondRuns::calm(NodeId nodes, bool has_writes, Duration age,
                                              std::optional<std::uint64_t> budget) try {
  Scenario calm = prepare(scenario_, {Purpose::calm_traffic});
  if (calm.programs.groups.empty() && calm.network.groups.empty()) calm.cluster.nodes = nodes;
  calm.seed = 1;
  if (has_writes) calm.run.length = (age / kMinute + 1) * kMinute;
  calm.programs.meters_usage = has_writes;
  calm.clients = {.count = scenario_.clients.count, .reads = 0};
  calm.clients.budget = budget;
  calm.programs.durable = true;
  calm.publish.deadline = kMinute;
  if (!has_writes || calm.publish.versions == 0) {
    calm.publish.versions = 0;
    calm.publish.interval = kSecond;
  }
  std::optional<history::Calm> answer = run_shared(calm).calm;
  if (answer) answer->has_writes = has_writes;
  return answer;
} catch (const CannotRun&) {
  return {};
}

NodeId SecondRuns::writers() {
  Scenario calm = prepare(scenario_, {Purpose::calm_writers});
  calm.seed = 1;
  calm.publish.versions = 1;
  calm.publish.interval = kSecond;
  return run_shared(calm).writers.value_or(0);
}

std::optional<history::CalmWrites> SecondRuns::writes(Duration wait) try {
  Scenario calm = prepare(scenario_, {Purpose::calm_writes});
  calm.run.length = length_with_faults(scenario_);
  calm.clients.quiet = wait;
  return run(calm).writes;
} catch (const CannotRun&) {
  return {};
}

std::string SecondRuns::why_blind() {
  constexpr std::uint64_t kEnough = 3;
  Scenario calm = prepare(scenario_, {Purpose::calm_reads});
  calm.publish.versions = std::min(calm.publish.versions, kEnough);
  return run(calm).why_blind;
}

// ---- Causes.

checks::ControlResult SecondRuns::control(const Scenario& prepared) try {
  metrics::Programs found = run(prepared).outcome.programs.value();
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
  other.run = {.length = length_with_faults(scenario_)};
  std::erase_if(other.expectations,
                [](const auto& each) { return each.condition.metric == scenario::Metric::recovery; });
  other.faults.clear();
  std::vector<Fate> fates = {kGoesOn};
  for (std::size_t i = 0; i < scenario_.faults.size(); ++i)
    if (const auto fate = static_cast<Fate>(i + 1); !changes.first.contains(fate)) {
      const scenario::Fault& fault = scenario_.faults[i];
      other.faults.push_back(changes.second.contains(fate) ? faults::kind_of(fault).without_excuse(fault)
                                                           : fault);
      fates.push_back(fate);
    }
  result = control(other);
  for (Finding& finding : result.findings)
    for (const Fate fate : std::exchange(finding.blamed, {})) finding.blamed.insert(fates.at(fate));
  return result;
}

const checks::ControlResult& SecondRuns::without(std::span<const history::Excuse> excuses) {
  Changes changes;
  for (const history::Excuse& excuse : excuses)
    for (const Fate fault : excuse.faults)
      if (fault != kGoesOn) {
        const bool can_stay = excuse.node && excuse.cause != history::Excuse::Cause::dead_seed &&
                              faults::kind_of(scenario_.faults.at(fault - 1U)).without_excuse != nullptr;
        (can_stay ? changes.second : changes.first).insert(fault);
      }
  return with(Purpose::without_excuse, changes);
}

void SecondRuns::verify_causes(metrics::Memory& memory, metrics::Programs& found) {
  const auto run_without = [this](const std::set<Fate>& faults) -> const checks::ControlResult& {
    return with(Purpose::without_blamed, {faults, {}});
  };
  checks::verify_causes(scenario_, memory, run_without, found);
}

/// Crashes inside a wrapper may turn out to be the same. Only the first of those stays.
void SecondRuns::add_stacks(std::vector<Finding>& findings) {
  const auto needs_stack = [this](const Finding& each) {
    return each.lacks_frame() || (each.ending && scenario_.programs.keeps_journal) ||
           std::ranges::any_of(scenario_.search.known,
                               [&](const auto& entry) { return checks::may_have_had(each, entry.first); });
  };
  Scenario traced = scenario_;
  RunRequest request = {Purpose::stacks};
  for (const Finding& finding : findings) {
    if (!needs_stack(finding)) continue;
    traced.programs.traced.push_back({finding.node, finding.at});
    request.has_short_hangs |= finding.ending->by == Ending::By::hang;
  }
  if (traced.programs.traced.empty()) return;

  std::vector<Finding> others = control(prepare(std::move(traced), request)).findings;
  std::set<std::string> seen;
  std::vector<Finding> all;
  for (Finding& finding : findings) {
    const auto other = std::ranges::find_if(
        others, [&](const Finding& each) { return each.ending && checks::is_same_event(each, finding); });
    if (needs_stack(finding) && other != others.end()) {
      finding.ending->stack = std::exchange(other->ending, {})->stack;
      checks::name_by_stack(finding);
    }
    if (!finding.ending || finding.counts_as.empty() ||
        seen.insert(finding.counts_as + checks::signature_of(finding)).second)
      all.push_back(std::move(finding));
  }
  findings = std::move(all);
}

}  // namespace hearsay::harness
