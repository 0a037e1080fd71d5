#include "sim/simulation.hpp"

#include <span>
#include <utility>

#include "columns/columns.hpp"
#include "run/engine.hpp"

namespace hearsay::sim {
namespace {

constexpr run::World kWorld = {.latency = DurationModel{.low = kMillisecond, .high = kMillisecond},
                               .least_latency = kMicrosecond};

}  // namespace

measure::Outcome run(const scenario::Scenario& scenario, run::Observer& observer) {
  if (auto outcome = columns::run(scenario, kWorld, observer)) return *std::move(outcome);
  return run_event_by_event(scenario, observer);
}

measure::Outcome run_event_by_event(const scenario::Scenario& scenario, run::Observer& observer) {
  run::Engine engine(scenario, kWorld, observer);
  observer.ready({});
  run::Pulse pulse(observer);
  const auto progress = [&engine] { return engine.progress(); };
  bool interrupted = false;
  while (!engine.done() && !interrupted) {
    const std::span<run::Event> due = engine.take(engine.end());
    if (due.empty()) break;
    interrupted = pulse.interrupted(due.size(), progress);
    engine.happen(due.front().at, due);
  }
  observer.progress(engine.progress());
  return engine.finish(interrupted);
}

}  // namespace hearsay::sim
