#include "search/suite_cost.hpp"

#include "base/errors.hpp"
#include "compare/compared_runs.hpp"
#include "regression/unpaired_test.hpp"

namespace hearsay::search {
namespace {

/// Raises each poll interval to at least 10 s. Returns the old intervals of the requests that it changed.
std::map<std::string, Duration> poll_less(scenario::ProgramConfig& programs) {
  std::map<std::string, Duration> periods;
  const auto slow_down = [&](const std::string& key, scenario::RequestSpec& request) {
    constexpr Duration kRare = 10 * kSecond;
    if (request.every > 0 && request.every < kRare) periods[key] = std::exchange(request.every, kRare);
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

/// Returns the short poll intervals, if raising them saves more than half of the run's `work`. It compares
/// work instead of processor time, so that the advice is the same on a busy machine.
std::map<std::string, Duration> costly_polls(runner::Runner& runner, scenario::Scenario scenario,
                                             std::uint64_t work) try {
  std::map<std::string, Duration> periods = poll_less(scenario.programs);
  if (periods.empty()) return {};
  const metrics::Outcome slower = runner::run_once(runner, scenario);
  if (!slower.programs || 2 * slower.programs->work >= work) periods.clear();
  return periods;
} catch (const CannotRun&) {
  return {};
}

}  // namespace

void SuiteCostMeter::measure(scenario::Scenario scenario) {
  compare::watch_traffic(scenario);
  if (std::optional<DurationModel>& age = scenario.run.age) age->low = age->high = (age->low + age->high) / 2;
  const runner::ProcessorClock clock;
  const metrics::Outcome run = runner::run_once(runner_, scenario);
  if (run.interrupted || !run.programs) return;
  samples_.push_back({.time = clock.passed(),
                      .first_runs = scenario.run.first_runs.value_or(regression::kFirstRuns),
                      .is_in_real_time = run.lag.has_value()});
  if (samples_.size() == 1) costly_polls_ = costly_polls(runner_, scenario, run.programs->work);
}

SuiteCost SuiteCostMeter::cost_of(std::size_t scenarios) const {
  SuiteCost cost = {.costly_polls = costly_polls_};
  for (std::size_t i = 0; i < scenarios && !samples_.empty(); ++i) {
    const Sample& sample = samples_[i % samples_.size()];
    const auto add = [&sample](SuiteCost::Runs& runs, std::uint32_t pairs) {
      runs.count += std::uint64_t{2} * pairs;
      runs.time += 2 * sample.time * pairs;
    };
    add(cost.check, sample.is_in_real_time ? sample.first_runs : 1);
    add(cost.other_messages, sample.first_runs);
  }
  return cost;
}

}  // namespace hearsay::search
