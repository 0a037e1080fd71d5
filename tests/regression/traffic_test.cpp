// Traffic is compared by its mean, and only a phase that the baseline has not sampled excuses it.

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

  static Change change_of_packets(const MeasureRun& before, const MeasureRun& now, PaidTraffic paid = {}) {
    const scenario::Scenario scenario = expecting({});
    const metrics::Outcome outcome = runs_of(now);
    const std::vector<Change> all =
        compare(samples_of(scenario, runs_of(before)), {scenario, outcome, verdict::judge(scenario, outcome)},
                {.error = 1e-5, .paid = std::move(paid)});
    return *std::ranges::find(all, "packets", &Change::name);
  }

  static MeasureRun steady(std::int64_t packets) {
    return [packets](metrics::ProgramResult& found, int) { found.measure("packets").add(packets); };
  }

  /// Five nodes send 100 packets, and 40 more in each burst.
  static MeasureRun with_bursts(std::int64_t bursts, bool is_staggered) {
    return [=](metrics::ProgramResult& found, int run) {
      found.measure("packets").add(100 + 40 * bursts);
      found.measure("packets.bursts").add(bursts);
      found.measure("packets.burst_nodes").add(5);
      found.measure("packets.burst_size").add(40);
      found.measure("packets.burst_pause").add(45);
      found.measure("packets.burst_phase").add(is_staggered ? 30 + run % 35 : 30 + run % 2);
    };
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

TEST_F(MeanTraffic, OnlyAPhaseThatTheBaselineHasNotSampledIsAnExcuse) {
  EXPECT_EQ(change_of_packets(with_bursts(2, false), with_bursts(4, false)).reason, Reason::timer_phase);
  EXPECT_EQ(change_of_packets(with_bursts(2, true), with_bursts(4, true)).status, Status::worse);
}

TEST_F(MeanTraffic, AGainElsewherePaysForNoMoreThanItsOwnGrowth) {
  const PaidTraffic paid = {{"packets", {1.5, "commit_latency.p99", "loss"}}};
  const Change same = change_of_packets(steady(100), steady(150), paid);
  EXPECT_EQ(same.status, Status::excused);
  EXPECT_EQ(same.excused_in, "loss");
  EXPECT_EQ(change_of_packets(steady(100), steady(200), paid).status, Status::worse);
}

TEST_F(MeanTraffic, OnlyASignificantGainPays) {
  const Change traffic = {.name = "messages.sent", .kind = Kind::messages, .before = 100, .now = 500};
  PaidTraffic paid;
  Change gain = {.name = "commit_rate", .pays_for = 3};
  add_paid_traffic({gain, traffic}, "loss", paid);
  EXPECT_THAT(paid, ::testing::IsEmpty());
  gain.status = Status::better;
  add_paid_traffic({gain, traffic}, "loss", paid);
  EXPECT_EQ(paid.at("messages.sent").factor, 3);
}

TEST_F(MeanTraffic, NoRunsSampleThePhasesOfARestartedNode) {
  const auto with_restart = [](std::int64_t bursts) {
    return [=](metrics::ProgramResult& found, int run) {
      with_bursts(bursts, true)(found, run);
      found.measure("startup").add(kMillisecond);
    };
  };
  EXPECT_EQ(change_of_packets(with_restart(2), with_restart(4)).reason, Reason::timer_phase);
}

TEST_F(MeanTraffic, ARefillPaysForNoTraffic) {
  const auto with = [](std::int64_t packets, std::int64_t not_refilled) {
    return [=](metrics::ProgramResult& found, int) {
      found.measure("packets").add(packets);
      found.measure("not_refilled").add(not_refilled);
    };
  };
  EXPECT_EQ(change_of_packets(with(100, 1), with(200, 0)).status, Status::worse);
}

TEST_F(MeanTraffic, ARepairThatNoLogShowsPaysForNoTraffic) {
  const auto with = [](std::int64_t packets, Duration repair) {
    return [=](metrics::ProgramResult& found, int) {
      found.measure("packets").add(packets);
      found.measure("startup").add(kMillisecond);
      found.measure("data_recovery").add(repair);
    };
  };
  EXPECT_EQ(change_of_packets(with(100, 2 * kSecond), with(200, 0)).status, Status::worse);
  EXPECT_NE(change_of_packets(with(100, 2 * kSecond), with(200, kSecond / 2)).status, Status::worse);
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
    return !UnpairedTest(kFalseAlarm / kPartsOfProgram, 24).weigh(metric, 0).lacks_old_runs;
  };
  EXPECT_TRUE(wants_more_runs(24, 12));
  EXPECT_FALSE(wants_more_runs(48, 12));
  EXPECT_TRUE(wants_more_runs(48, 2));
  for (std::size_t period = 3; period < 12; ++period) EXPECT_FALSE(wants_more_runs(96, period));
}

}  // namespace
}  // namespace hearsay::regression
