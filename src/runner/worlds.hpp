#pragma once

// The worlds in which a scenario can run. Each has one line in the table of worlds.cpp.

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
  bool deterministic;  ///< one scenario and seed always give one trace, and its digest
};

const std::vector<WorldKind>& worlds();

/// The world of this name: one of the table, or "processes", which runs all scenarios with [nodes].
const WorldKind& world_named(std::string_view name);

/// Returns how many runs of a scenario may go in parallel: at most `jobs`. They must fit in memory, and must
/// not change each other's results. For a simulation, this calls `runs_that_fit`, which may throw CannotRun.
std::uint32_t jobs_for(const scenario::Scenario& scenario, std::uint32_t jobs, MemoryFit how = {});

/// For dry runs: throws CannotRun, with the name of the file, if `runs` runs do not fit in memory.
void check_that_it_fits(const scenario::Scenario& scenario, std::uint32_t runs);

/// A notice of how long the scenarios in real time will take. Empty if there is none.
std::string real_time_notice(const std::vector<const scenario::Scenario*>& scenarios, std::uint32_t runs);

/// Whether the scenario runs programs, and does not ask for real time.
bool may_have_virtual_time(const scenario::Scenario& scenario);

}  // namespace hearsay::runner
