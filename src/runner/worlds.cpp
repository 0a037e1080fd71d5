#include "runner/worlds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/units.hpp"
#include "harness/programs.hpp"
#include "http_nodes/cluster.hpp"
#include "sim/simulation.hpp"

namespace hearsay::runner {

const std::vector<WorldKind>& worlds() {
  static const std::vector<WorldKind> table = {
      {.name = "live", .run = http_nodes::run, .deterministic = false},
      {.name = "sim", .run = sim::run, .deterministic = true},
  };
  return table;
}

const WorldKind& world_named(std::string_view name) {
  static const WorldKind of_programs = {.name = "processes", .run = harness::run, .deterministic = false};
  if (name == of_programs.name) return of_programs;
  for (const WorldKind& world : worlds())
    if (world.name == name) return world;
  HEARSAY_CHECK(false, "no such world: " + std::string(name));
}

std::uint32_t jobs_for(const scenario::Scenario& scenario, std::uint32_t jobs, MemoryFitOptions how) {
  if (scenario.world == "sim") return runs_that_fit(scenario, jobs, how);
  const bool shares_logs = !scenario.programs.logs.empty();
  return may_have_virtual_time(scenario) && !shares_logs ? jobs : 1;
}

void check_that_it_fits(const scenario::Scenario& scenario, std::uint32_t runs) {
  try {
    jobs_for(scenario, 1, {.runs = runs});
  } catch (const CannotRun& error) {
    throw CannotRun(scenario.file + ": " + error.what());
  }
}

bool may_have_virtual_time(const scenario::Scenario& scenario) {
  return !scenario.programs.command.empty() && scenario.programs.time != "real";
}

std::string real_time_notice(const std::vector<const scenario::Scenario*>& scenarios, std::uint32_t runs) {
  Duration longest = 0;
  for (const scenario::Scenario* scenario : scenarios) {
    if (!world_named(scenario->world).deterministic && !may_have_virtual_time(*scenario))
      longest += scenario::last_deadline(*scenario) * runs;
  }
  if (longest == 0) return "";
  const Duration seconds = (longest + kSecond - 1) / kSecond;
  const bool may_wait =
      std::ranges::any_of(scenarios, [](const auto* each) { return each->world == "live"; });
  return fmt::format("in real time: this takes up to {}{}\n", format_duration(seconds * kSecond),
                     may_wait ? ", and longer if the clock must wait for the machine" : "");
}

}  // namespace hearsay::runner
