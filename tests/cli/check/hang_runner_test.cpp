#include "cli/runs/hang_runner.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checks/finding_kinds.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::cli {
namespace {

// Seeds 1 and 2 hang in the same place. Seed 3 only computes for longer than the short limit.
TEST(HangRunner, WaitsInFullOnlyForANewHang) {
  ScriptedRunner scripted([](const scenario::Scenario& each) {
    metrics::Outcome run = outcome_with(each);
    if (each.seed < 3 || each.plan.limits.has_short_hangs)
      add_finding(run, checks::kCrashes,
                  {.kind = checks::kHang, .frame = each.seed < 3 ? "spin" : "compact"});
    return run;
  });
  HangRunner runner(scripted);
  std::vector<std::size_t> hangs;
  for (const char* seed : {"1", "2", "3"}) {
    runner::RunWatcher watch;
    runner.run_each(
        {runner::load_text(std::string("cluster.nodes = 2\nnodes.command = 'it'\nseed = ") + seed, "it", {})},
        [&](std::size_t, const runner::Runs& run) {
          hangs.push_back(hangs_in(run).size());
          return true;
        },
        watch);
  }
  EXPECT_THAT(hangs, ::testing::ElementsAre(1, 1, 0));
  std::vector<bool> were_short;
  were_short.reserve(scripted.started.size());
  for (const scenario::Scenario& each : scripted.started)
    were_short.push_back(each.plan.limits.has_short_hangs);
  EXPECT_THAT(were_short, ::testing::ElementsAre(false, true, true, false));
}

}  // namespace
}  // namespace hearsay::cli
