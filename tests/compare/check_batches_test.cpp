#include <gtest/gtest.h>

#include "compare/check.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::compare {
namespace {

/// Notes the seeds that it gets, and is interrupted after two batches.
class TwoBatches final : public runner::Runner {
 public:
  runner::Runs run(const runner::Job&, runner::RunWatcher&) override { return {}; }
  void run_grid(const std::vector<const scenario::Scenario*>&, std::uint32_t, const runner::OutcomeCallback&,
                runner::RowWatch&) override {}
  void run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                runner::RunWatcher&) override {
    for (std::size_t i = 0; i < scenarios.size(); ++i) {
      seeds.push_back(scenarios[i].seed);
      take(i, {outcome_with(scenarios[i]), nullptr});
    }
    ++batches;
  }
  bool interrupted() override { return batches == 2; }

  std::vector<std::uint64_t> seeds;
  int batches = 0;
};

TEST(CheckOfManyRuns, PreparesOnlyTheNextOnes) {
  TwoBatches two;
  const CheckJob work = {
      runner::load_text("seed = 1\ncluster.nodes = 2\nnodes.command = 'true'", "it", {}), {}, 20'000};
  EXPECT_FALSE(measure_baseline(two, {work}, {}, {}).at(0).check);
  EXPECT_EQ(two.batches, 2);
  ASSERT_LT(two.seeds.size(), 2'000U);  // So many scenarios need a few megabytes.
  for (std::size_t i = 0; i < two.seeds.size(); ++i) ASSERT_EQ(two.seeds[i], i + 1);
}

TEST(CheckOfTwoPrograms, TheyTakeTurnsInRealTime) {
  std::string order;
  ScriptedRunner scripted([&order](const scenario::Scenario& run) {
    order += run.programs.command;
    metrics::Outcome outcome = outcome_with(run);
    outcome.lag.emplace();
    return outcome;
  });
  const auto with = [](const std::string& program) {
    return runner::load_text("seed = 1\ncluster.nodes = 2\nnodes.command = '" + program + "'", "it", {});
  };
  check(scripted, {{.scenario = with("b"), .keys = {}, .runs = 3, .against = true, .older = with("a")}}, {});
  EXPECT_EQ(order, "ababab");
}

}  // namespace
}  // namespace hearsay::compare
