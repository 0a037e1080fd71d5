#include "sim/simulation.hpp"

#include <span>
#include <utility>

#include "gossip/engine/engine.hpp"
#include "sim/batch/accelerator.hpp"

namespace hearsay::sim {
namespace {

constexpr engine::WorldTraits kWorld = {.latency = engine::kUsualLatency, .min_latency = kMicrosecond};

}  // namespace

metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer) {
  if (auto outcome = batch::run(scenario, kWorld, observer)) return *std::move(outcome);
  return run_event_by_event(scenario, observer);
}

metrics::Outcome run_event_by_event(const scenario::Scenario& scenario, engine::Observer& observer) {
  engine::Engine engine(scenario, kWorld, observer);
  observer.ready({});
  engine::ProgressTicker pulse(observer);
  const auto progress = [&engine] { return engine.progress(); };
  bool interrupted = false;
  while (!interrupted && (!engine.is_done() || engine.start_repair())) {
    const std::span<engine::Event> due = engine.take_due(engine.end());
    if (due.empty()) break;
    interrupted = pulse.interrupted(due.size(), progress);
    engine.apply_events(due.front().at, due);
  }
  observer.progress(engine.progress());
  return engine.finish(interrupted);
}

}  // namespace hearsay::sim
