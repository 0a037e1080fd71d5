#include "cli/worlds.hpp"

#include "base/check.hpp"
#include "base/errors.hpp"
#include "live/cluster.hpp"
#include "programs/programs.hpp"
#include "sim/simulation.hpp"

namespace hearsay::cli {
const std::vector<World>& worlds() {
  static const std::vector<World> table = {
      {.name = "live", .run = live::run, .deterministic = false},
      {.name = "sim", .run = sim::run, .deterministic = true},
  };
  return table;
}

const World& world_named(std::string_view name) {
  static const World of_programs = {.name = "processes", .run = programs::run, .deterministic = false};
  if (name == of_programs.name) return of_programs;
  for (const World& world : worlds())
    if (world.name == name) return world;
  HEARSAY_CHECK(false, "no such world: " + std::string(name));
}

std::uint32_t jobs_for(const scenario::Scenario& scenario, std::uint32_t jobs, Fit how) {
  if (scenario.world == "sim") return runs_that_fit(scenario, jobs, how);
  const scenario::Programs& programs = scenario.programs;
  const bool has_virtual_time = !programs.command.empty() && programs.time != "real";
  const bool shares_logs = !programs.logs.empty();
  return has_virtual_time && !shares_logs ? jobs : 1;
}

void check_that_it_fits(const scenario::Scenario& scenario, std::uint32_t runs) {
  try {
    jobs_for(scenario, 1, {.runs = runs});
  } catch (const CannotRun& error) {
    throw CannotRun(scenario.file + ": " + error.what());
  }
}

}  // namespace hearsay::cli
