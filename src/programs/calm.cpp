#include "programs/calm.hpp"

#include <fmt/format.h>

#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "scenario/written.hpp"

namespace hearsay::programs {

scenario::Scenario without_faults(scenario::Scenario scenario) {
  scenario.faults.clear();
  scenario.expectations.clear();
  scenario.run = {};
  scenario.programs.logs.clear();
  scenario.programs.keeps_journal = false;
  scenario.programs.stop.reset();
  scenario.programs.traced.reset();
  scenario.programs.checks.parameters.erase("check");
  return scenario;
}

namespace {

/// All that a calm run depends on.
std::string identity_of(scenario::Scenario calm) {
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

}  // namespace

std::optional<history::Calm> calm_of(
    const scenario::Scenario& scenario, bool has_writes, Duration age,
    const std::function<std::optional<history::Calm>(const scenario::Scenario&)>& measure) {
  static std::mutex mutex;
  static std::map<std::string, history::Calm> known;
  scenario::Scenario calm = without_faults(scenario);
  calm.seed = 1;
  if (has_writes) calm.run.length = (age / kMinute + 1) * kMinute;
  calm.programs.meters_usage = has_writes;
  calm.clients = {.count = scenario.clients.count, .reads = 0};
  calm.programs.durable = true;
  calm.publish.deadline = kMinute;
  if (!has_writes || calm.publish.versions == 0) {
    calm.publish.versions = 0;
    calm.publish.interval = kSecond;
  }
  const std::string identity = identity_of(calm);
  std::unique_lock lock(mutex);
  if (!known.contains(identity)) {
    lock.unlock();
    const std::optional<history::Calm> measured = measure(calm);
    if (!measured) return {};
    lock.lock();
    known.emplace(identity, *measured);
  }
  history::Calm answer = known.at(identity);
  answer.has_writes = has_writes;
  return answer;
}

}  // namespace hearsay::programs
