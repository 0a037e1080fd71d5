// Traffic is compared by its mean, and nothing pays for it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>

#include "regression/decide.hpp"
#include "regression/unpaired_test.hpp"
#include "tests/regression/sides.hpp"

namespace hearsay::regression {
namespace {

class MeanTraffic : public ::testing::Test {
 protected:
  using MeasureRun = std::function<void(metrics::ProgramResult& found, int run)>;

  static metrics::Outcome runs_of(const MeasureRun& measure_run) {
    metrics::Outcome all;
    for (int run = 0; run < 50; ++run) {
      metrics::Outcome one = outcome_of(10, 0);
      measure_run(one.programs.emplace(), run);
      run == 0 ? void(all = one) : metrics::merge(all, std::move(one));
    }
    return all;
  }

  static Change change_of_packets(const MeasureRun& before, const MeasureRun& now) {
    const scenario::Scenario scenario = expecting({});
    const metrics::Outcome outcome = runs_of(now);
    const std::vector<Change> all =
        compare(samples_of(scenario, runs_of(before)),
                {scenario, outcome, verdict::evaluate(scenario, outcome)}, {.error = 1e-5});
    return *std::ranges::find(all, "packets", &Change::name);
  }

  static MeasureRun steady(std::int64_t packets) {
    return [packets](metrics::ProgramResult& found, int) { found.measure("packets").add(packets); };
  }
};

TEST_F(MeanTraffic, AHigherMedianIsNoRegression) {
  const auto in_some_runs = [](metrics::ProgramResult& found, int run) {
    found.measure("packets").add(run % 5 < 2 ? 200 : 100);
  };
  const Change change = change_of_packets(in_some_runs, steady(144));
  EXPECT_EQ(change.status, Status::same);
  EXPECT_EQ(change.before, 140);
  EXPECT_EQ(change_of_packets(in_some_runs, steady(240)).status, Status::worse);
}

TEST_F(MeanTraffic, TheBoundOfTheWorstRunHoldsForItsSeedOfTheBaseline) {
  const auto rising_from = [](std::int64_t packets) {
    return [=](metrics::ProgramResult& found, int run) {
      found.measure("packets").add(run == 0 && packets == 100 ? 900 : packets + run);
    };
  };
  const Change change = change_of_packets(rising_from(100), rising_from(300));
  EXPECT_EQ(change.in_worst_run, 349);
  EXPECT_EQ(change.bound, 149);
  EXPECT_EQ(change_of_packets(rising_from(100), rising_from(2000)).bound, 900);
}

/// In the new runs, every `period`th one has a failure that the 24 runs of the baseline lack.
TEST(SmallBaseline, GetsMoreRunsOnlyIfTheyCanDecide) {
  const auto wants_more_runs = [](std::size_t runs, std::size_t period) {
    ComparedMetric metric = {.name = "failure", .kind = Kind::signature, .old_runs = RunValues(24)};
    metric.alarm = Reason::new_failure;
    for (std::size_t run = 0; run < runs; ++run) metric.new_runs.push_back(run % period == 0 ? 1 : 0);
    return !UnpairedTest(kFalseAlarm / kPartsOfProgram, 24).weigh(metric).needs_more_old_runs;
  };
  EXPECT_TRUE(wants_more_runs(24, 12));
  EXPECT_FALSE(wants_more_runs(48, 12));
  EXPECT_TRUE(wants_more_runs(48, 2));
  for (std::size_t period = 3; period < 12; ++period) EXPECT_FALSE(wants_more_runs(96, period));
}

TEST(NewFailures, AreProvedByAllScenariosTogether) {
  const auto failing = [](std::uint64_t first_seed, std::uint64_t runs, double before = 0) {
    Change change = {.name = "missing",
                     .kind = Kind::signature,
                     .before = before,
                     .runs_before = 24,
                     .runs_now = 24,
                     .first_seed = first_seed};
    while (runs > 0) change.failing_seeds.push_back(first_seed + --runs);
    return std::vector{change};
  };
  const auto is_proved = [](const std::vector<std::vector<Change>>& suite) {
    std::vector<const std::vector<Change>*> all;
    all.reserve(suite.size());
    for (const std::vector<Change>& each : suite) all.push_back(&each);
    return new_failures_of_suite(all).contains("missing");
  };
  EXPECT_FALSE(is_proved({failing(1, 8)}));
  EXPECT_TRUE(is_proved({failing(1, 8), failing(101, 8), failing(201, 8)}));
  EXPECT_FALSE(is_proved({failing(1, 2), failing(101, 2), failing(201, 2)}));
  EXPECT_FALSE(is_proved({failing(1, 8), failing(101, 8), failing(201, 8), failing(301, 0, 1.0 / 24)}));
  // One unlucky seed proves nothing, however many scenarios it fails.
  EXPECT_FALSE(is_proved(std::vector(30, failing(1, 1))));
}

}  // namespace
}  // namespace hearsay::regression
