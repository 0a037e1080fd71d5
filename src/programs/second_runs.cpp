#include "programs/second_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <utility>

#include "base/errors.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "programs/checks/crashes.hpp"
#include "programs/checks/old_signature.hpp"
#include "programs/checks/signature.hpp"
#include "programs/checks/verify.hpp"
#include "programs/phases.hpp"
#include "programs/transcript.hpp"
#include "scenario/written.hpp"

namespace hearsay::programs {
namespace {

using measure::Finding;
using scenario::Scenario;

/// The same scenario for a second run. It writes no logs, does not stop, and has a full ending.
Scenario again(Scenario scenario) {
  scenario.programs.logs.clear();
  scenario.programs.keeps_journal = false;
  scenario.programs.stop.reset();
  const scenario::Haste haste = scenario.programs.haste;
  scenario.programs.haste = {.is_in_search = haste.is_in_search, .has_short_hangs = haste.has_short_hangs};
  scenario.programs.is_second_run = true;
  return scenario;
}

/// For a yardstick. It has no expectations and no checker.
Scenario without_faults(const Scenario& scenario) {
  Scenario calm = again(scenario);
  calm.faults.clear();
  calm.expectations.clear();
  calm.run = {};
  calm.programs.follows.reset();
  calm.programs.haste = {};
  calm.programs.checks.parameters.erase("check");
  return calm;
}

/// All that a calm run depends on.
std::string identity_of(Scenario calm) {
  std::string text = fmt::format("{} {} {} {} {}\n", calm.run.length, calm.cluster.nodes,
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

/// Measures a yardstick once for all runs of the process. A thread that needs it meanwhile waits for the
/// answer. If `measure` returns nothing, the next call tries again.
template <typename Yardstick>
std::optional<Yardstick> once(const Scenario& calm,
                              const std::function<std::optional<Yardstick>()>& measure) {
  static std::mutex of_all;
  static std::map<std::string, std::pair<std::mutex, std::optional<Yardstick>>> all;
  std::unique_lock lock(of_all);
  auto& [own, answer] = all[identity_of(calm)];
  lock.unlock();
  const std::scoped_lock measuring(own);
  if (!answer) answer = measure();
  return answer;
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

SecondRuns::SecondRuns(const Scenario& scenario, engine::Observer& observer, bool is_virtual, Tick open_until)
    : scenario_(scenario), unseen_(observer), is_virtual_(is_virtual), open_until_(open_until) {}

// ---- Yardsticks.

std::optional<history::Calm> SecondRuns::calm(NodeId nodes, bool has_writes, Duration age) try {
  Scenario calm = without_faults(scenario_);
  if (calm.programs.groups.empty() && calm.network.groups.empty()) calm.cluster.nodes = nodes;
  calm.seed = 1;
  if (has_writes) calm.run.length = (age / kMinute + 1) * kMinute;
  calm.programs.meters_usage = has_writes;
  calm.clients = {.count = scenario_.clients.count, .reads = 0};
  calm.programs.durable = true;
  calm.publish.deadline = kMinute;
  if (!has_writes || calm.publish.versions == 0) {
    calm.publish.versions = 0;
    calm.publish.interval = kSecond;
  }
  std::optional<history::Calm> answer =
      once<history::Calm>(calm, [&] { return measure_calm(calm, unseen_); });
  if (answer) answer->has_writes = has_writes;
  return answer;
} catch (const CannotRun&) {
  return {};
}

NodeId SecondRuns::writers() {
  Scenario calm = without_faults(scenario_);
  calm.seed = 1;
  calm.publish.versions = 1;
  calm.publish.interval = kSecond;
  const auto count = [&] {
    const NodeId writers = count_writers(calm, unseen_, is_virtual_);
    return unseen_.interrupted() ? std::nullopt : std::optional(writers);
  };
  return once<NodeId>(calm, count).value_or(0);
}

std::optional<history::CalmMisses> SecondRuns::misses(Duration wait) try {
  Scenario calm = without_faults(scenario_);
  calm.run.length = length_with_faults(scenario_);
  return measure_misses(calm, unseen_, wait);
} catch (const CannotRun&) {
  return {};
}

std::string SecondRuns::why_blind() {
  constexpr std::uint64_t kEnough = 3;
  Scenario calm = without_faults(scenario_);
  calm.publish.versions = std::min(calm.publish.versions, kEnough);
  Transcript unused;
  return run_once(calm, unseen_, is_virtual_ ? &unused : nullptr).why_blind;
}

// ---- Causes.

std::optional<std::vector<Finding>> SecondRuns::findings_of(const Scenario& other) try {
  Transcript unused;
  return std::move(run_once(other, unseen_, is_virtual_ ? &unused : nullptr, open_until_)
                       .outcome.programs.value()
                       .findings);
} catch (const CannotRun&) {
  return {};
}

/// The run lasts as long as with all faults. Its findings name the faults by their places in our scenario.
const std::vector<Finding>* SecondRuns::with(const Changes& changes) {
  if (scenario_.programs.is_second_run) return nullptr;
  const auto [answer, is_new] = answers_.try_emplace(changes);
  std::optional<std::vector<Finding>>& findings = answer->second;
  if (!is_new) return findings ? &*findings : nullptr;
  Scenario other = again(scenario_);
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
  findings = findings_of(other);
  if (!findings) return nullptr;
  for (Finding& finding : *findings)
    for (const Fate fate : std::exchange(finding.blamed, {})) finding.blamed.insert(fates.at(fate));
  return &*findings;
}

const std::vector<Finding>* SecondRuns::without(std::span<const history::Excuse> excuses) {
  Changes changes;
  for (const history::Excuse& excuse : excuses)
    for (const Fate fault : excuse.faults)
      if (fault != kGoesOn) {
        const bool can_stay =
            excuse.node && faults::kind_of(scenario_.faults.at(fault - 1U)).without_excuse != nullptr;
        (can_stay ? changes.second : changes.first).insert(fault);
      }
  return with(changes);
}

void SecondRuns::verify_causes(std::vector<Finding>& findings) {
  checks::verify_causes(
      scenario_, unseen_,
      [this](const std::set<Fate>& faults) {
        return with({faults, {}});
      },
      findings);
}

/// Crashes inside a wrapper may turn out to be the same. Only the first of those stays.
void SecondRuns::add_stacks(std::vector<Finding>& findings) {
  const auto needs_stack = [this](const Finding& each) {
    return each.lacks_frame() || (each.ending && scenario_.programs.keeps_journal) ||
           std::ranges::any_of(scenario_.search.known,
                               [&](const auto& entry) { return checks::may_have_had(each, entry.first); });
  };
  Scenario traced = again(scenario_);
  traced.programs.haste = scenario_.programs.haste;
  traced.programs.haste.confirms_hang_of.reset();
  for (const Finding& finding : findings) {
    if (!needs_stack(finding)) continue;
    traced.programs.traced.push_back({finding.node, finding.at});
    traced.programs.haste.has_short_hangs |= finding.ending->by == Ending::By::hang;
  }
  if (traced.programs.traced.empty()) return;

  std::vector<Finding> others = findings_of(traced).value_or(std::vector<Finding>());
  std::set<std::string> seen;
  std::vector<Finding> all;
  for (Finding& finding : findings) {
    const auto other = std::ranges::find_if(others, [&](const Finding& each) {
      return each.ending && each.node == finding.node && each.mark == finding.mark;
    });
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

}  // namespace hearsay::programs
