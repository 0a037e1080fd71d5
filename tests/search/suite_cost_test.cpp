#include "search/suite_cost.hpp"

#include <gtest/gtest.h>

#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::search {
namespace {

TEST(CostOfASuite, CountsItsRuns_AndNamesPollsThatAreMostOfTheWork) {
  const scenario::Scenario polled = runner::load_text(
      "run.first_runs = 6\n[nodes]\ncommand = 'it'\nport = 1\nmembers = { run = 'list', match = '.+', every "
      "= '1s' }",
      "it.toml", {});
  for (const Duration work_of_nodes : {10, 900}) {
    ScriptedRunner runner([&](const scenario::Scenario& each) {
      metrics::Outcome run = outcome_with(each);
      run.programs.value().work = static_cast<std::uint64_t>(
          work_of_nodes + kMinute / each.programs.server.value().members.value().every);
      return run;
    });
    SuiteCostMeter meter(runner);
    meter.measure(polled);
    const SuiteCost cost = meter.cost_of(2);
    EXPECT_EQ(cost.other_messages.count, 24U);
    EXPECT_EQ(cost.check.count, 4U);
    EXPECT_EQ(cost.costly_polls.contains("members"), work_of_nodes == 10);
  }
}

}  // namespace
}  // namespace hearsay::search
