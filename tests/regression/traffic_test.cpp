// Traffic is compared by its mean, and only a phase that the baseline has not sampled excuses it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>

#include "regression/decide.hpp"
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

}  // namespace
}  // namespace hearsay::regression
