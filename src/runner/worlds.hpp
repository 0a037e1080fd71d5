#pragma once

// The worlds (execution backends) in which a scenario can run. Each has one entry in worlds.cpp.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "runner/fit.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

struct WorldKind {
  std::string_view name;
  metrics::Outcome (*run)(const scenario::Scenario& scenario, engine::Observer& observer);
  bool deterministic;  ///< Whether the same scenario and seed always give the same trace.
};

const std::vector<WorldKind>& worlds();

/// Returns the world with this name: one of `worlds`, or "processes", which runs all scenarios that have
/// [nodes].
const WorldKind& world_named(std::string_view name);

/// Returns how many runs of a scenario may execute in parallel, at most `jobs`. They must fit in memory, and
/// must not affect each other's results. For a simulation, this calls `runs_that_fit`, which may throw
/// `CannotRun`.
std::uint32_t jobs_for(const scenario::Scenario& scenario, std::uint32_t jobs, MemoryFitOptions how = {});

/// For dry runs: throws `CannotRun`, naming the scenario's file, if `runs` runs do not fit in memory.
void check_that_it_fits(const scenario::Scenario& scenario, std::uint32_t runs);

/// Returns a notice that says how long `runs` runs of the real-time scenarios among `scenarios` will take.
/// Empty if none runs in real time.
std::string real_time_notice(const std::vector<const scenario::Scenario*>& scenarios, std::uint32_t runs);

/// Whether the scenario runs a user's program, and does not request real time.
bool may_have_virtual_time(const scenario::Scenario& scenario);

}  // namespace hearsay::runner
