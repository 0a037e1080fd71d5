#include "questions/tests/suite_cost.hpp"

#include <algorithm>

#include "base/errors.hpp"
#include "questions/compared_runs.hpp"
#include "results/regression/unpaired_test.hpp"

namespace hearsay::questions {
namespace {

/// Lets each request wait at least 10 s. Returns the old periods of those that were faster.
std::map<std::string, Duration> poll_less(scenario::Programs& programs) {
  std::map<std::string, Duration> periods;
  const auto slow_down = [&](const std::string& key, scenario::Ask& ask) {
    constexpr Duration kRare = 10 * kSecond;
    if (ask.every > 0 && ask.every < kRare) periods[key] = std::exchange(ask.every, kRare);
  };
  const auto of_server = [&](std::optional<scenario::Server>& server) {
    if (!server) return;
    if (server->members) slow_down("members", *server->members);
    if (server->read) slow_down("read", *server->read);
    if (server->agree) slow_down("agree", *server->agree);
    for (auto& [name, ask] : server->invariants) slow_down("invariants." + name, ask);
  };
  of_server(programs.server);
  of_server(programs.ungrouped);
  for (scenario::Group& group : programs.groups) of_server(group.server);
  return periods;
}

/// It compares the steps of work, so that the advice is the same on a busy machine.
std::map<std::string, Duration> costly_polls(runner::Runner& runner, scenario::Scenario scenario,
                                             std::uint64_t work) try {
  std::map<std::string, Duration> periods = poll_less(scenario.programs);
  if (periods.empty()) return {};
  const measure::Outcome slower = runner::run_once(runner, scenario);
  if (!slower.programs || 2 * slower.programs->work >= work) periods.clear();
  return periods;
} catch (const CannotRun&) {
  return {};
}

}  // namespace

SuiteCost cost_of(runner::Runner& runner, const std::vector<scenario::Scenario>& suite,
                  runner::Listener& listener) {
  SuiteCost cost;
  runner::ProgressLine line(listener);
  for (scenario::Scenario scenario : suite) {
    line.say_now("timing " + scenario.name);
    watch_traffic(scenario);
    if (std::optional<DurationModel>& age = scenario.run.age)
      age->low = age->high = (age->low + age->high) / 2;
    const runner::Stopwatch stopwatch;
    const measure::Outcome run = runner::run_once(runner, scenario);
    if (run.interrupted || !run.programs) break;
    const auto add = [time = stopwatch.passed()](SuiteCost::Runs& runs, std::uint32_t count) {
      runs.count += count;
      runs.time += time * count;
    };
    if (cost.check.count == 0) cost.costly_polls = costly_polls(runner, scenario, run.programs->work);
    add(cost.check, scenario.run.first_runs.value_or(regression::kFirstRuns));
    add(cost.baseline,
        run.lag ? regression::kFirstRuns : regression::affordable_runs(run.programs->work * suite.size()));
  }
  return cost;
}

}  // namespace hearsay::questions
