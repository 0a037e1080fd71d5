// Each metric gets one status, and no pass hides a metric.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "checks/kinds.hpp"
#include "tests/checks/written.hpp"
#include "tests/regression/sides.hpp"

namespace hearsay::regression {
namespace {

using Tallied = std::map<std::string, std::int64_t>;

metrics::Outcome runs_with(const Tallied& figures, const scenario::Scenario& scenario = expecting({}),
                           int count = 24) {
  metrics::Outcome one = outcome_of(10, 0);
  metrics::ProgramResult& found = one.programs.emplace();
  found.stats.resize(1);
  for (const auto& [name, value] : figures) found.measure(name).add(value);
  one.run_values = run_values_of(scenario, one);
  metrics::Outcome all = one;
  for (int run = 1; run < count; ++run) metrics::merge(all, metrics::Outcome(one));
  return all;
}

std::vector<Change> changes_of_check(const Tallied& before, const Tallied& now,
                                     const scenario::Scenario& scenario = expecting({})) {
  return compare(samples_of(scenario, runs_with(before)), {scenario, runs_with(now), {}},
                 {.error = 1e-5, .needs_same_metrics = true});
}

std::pair<Status, Reason> decision_on(const std::string& subject, const Tallied& before, const Tallied& now,
                                      const scenario::Scenario& scenario = expecting({})) {
  std::vector<Change> all = changes_of_check(before, now, scenario);
  std::erase_if(all, [&](const Change& each) { return each.name != subject; });
  return {all.at(0).status, all.at(0).reason};
}

RC_GTEST_PROP(Decide, EachMetricOfEitherSideGetsExactlyOneStatus, ()) {
  Tallied before;
  Tallied now;
  for (const checks::MetricSpec* figure : checks::metric_specs())
    for (Tallied* side : {&before, &now})
      if (*rc::gen::arbitrary<bool>()) (*side)[std::string(figure->name)] = *rc::gen::element(0, 1, 500);
  const std::vector<Change> all = changes_of_check(before, now);
  for (const checks::MetricSpec* figure : checks::metric_specs()) {
    const std::string name(figure->name);
    if (!figure->is_compared) continue;
    RC_ASSERT(std::ranges::count(all, name, &Change::name) ==
              (before.contains(name) || now.contains(name) ? 1 : 0));
    if (before.contains(name) != now.contains(name))
      RC_ASSERT(std::ranges::find(all, name, &Change::name)->status >= Status::not_compared);
  }
}

RC_GTEST_PROP(Decide, AnExpectationThatHeldAndNowAlwaysFailsNeverPasses, ()) {
  const std::string that = *rc::gen::element<std::string>("detection <= 1s", "unnoticed_pause <= 1s",
                                                          "startup <= 1s", "traffic <= 1000000");
  const scenario::Scenario scenario = expecting({that});
  const auto side = [&](std::int64_t value) {
    return runs_with({{that.substr(0, that.find(' ')), value}, {"crashes", *rc::gen::element(0, 1)}},
                     scenario, *rc::gen::inRange(1, 30));
  };
  const Samples before = samples_of(scenario, side(kSecond - *rc::gen::inRange(0, 999)));
  const std::vector<Change> all = changes(before, scenario, side(kSecond + *rc::gen::inRange(1, 999)), 1e-5);
  RC_ASSERT(std::ranges::find(all, that, &Change::name)->status >= Status::undecided);
}

TEST(Decide, AChangedAmountHasTheTailInWhichTheSidesDifferMost) {
  const auto never_in = [](int runs) {
    metrics::Outcome all = runs_with({{"merge", kNever}}, expecting({}), runs);
    for (int run = runs; run < 40; ++run)
      metrics::merge(all, runs_with({{"merge", kSecond}}, expecting({}), 1));
    return all;
  };
  const auto tail_of = [&](int before, int now) {
    const std::vector<Change> all =
        changes(samples_of(expecting({}), never_in(before)), expecting({}), never_in(now), 1e-5);
    const Tail tail = std::ranges::find(all, "merge", &Change::name)->tail.value();
    return std::tuple(tail.from, tail.before, tail.now);
  };
  EXPECT_EQ(tail_of(2, 38), std::tuple(static_cast<double>(kNever), 0.05, 0.95));
  EXPECT_EQ(tail_of(38, 2), std::tuple(static_cast<double>(kNever), 0.95, 0.05));
}

TEST(Decide, TrafficBesideABaselineThatAlwaysCrashedIsNotCompared) {
  EXPECT_EQ(decision_on("bytes", {{"crashes", 1}, {"bytes", 100}}, {{"crashes", 0}, {"bytes", 3'500}}),
            std::pair(Status::not_compared, Reason::crashes));
}

TEST(Decide, AGainIsBetterAndPaysForNoTraffic) {
  const Tallied before = {{"detection", 4 * kSecond}, {"bytes", 100}};
  const Tallied now = {{"detection", 3 * kSecond}, {"bytes", 290}};
  EXPECT_EQ(decision_on("bytes", before, now), std::pair(Status::worse, Reason::significant));
  EXPECT_EQ(decision_on("detection", before, now).first, Status::better);
}

TEST(Decide, BesideAnotherMethodEachChangeIsUndecided_AndNoMoreRunsHelp) {
  const scenario::Scenario scenario = expecting({});
  const Samples before = samples_of(scenario, runs_with({{"detection", 4 * kSecond}}));
  for (const Duration now : {kSecond, 4 * kSecond, 9 * kSecond}) {
    const std::vector<Change> all = compare(before, {scenario, runs_with({{"detection", now}}), {}},
                                            {.error = 1e-5, .has_other_method = true});
    const bool is_same = now == 4 * kSecond;
    EXPECT_EQ(std::ranges::find(all, "detection", &Change::name)->status,
              is_same ? Status::same : Status::undecided);
    EXPECT_EQ(verdict_of(all), is_same ? Verdict::pass : Verdict::inconclusive);
    EXPECT_TRUE(std::ranges::none_of(all, &Change::wants_more_runs));
  }
}

TEST(Decide, AVanishedMetricIsWorseUnlessItsCheckOnlyWarns) {
  scenario::Scenario server = expecting({});
  server.programs.command = "./server";
  server.programs.server.emplace().members.emplace();
  EXPECT_EQ(decision_on("detection", {{"detection", kSecond}}, {}, server),
            std::pair(Status::worse, Reason::no_longer_measured));
  EXPECT_EQ(decision_on("mistaken", {{"mistaken", 0}}, {}, server).first, Status::worse);
  EXPECT_EQ(decision_on("false_deaths", {{"false_deaths", 0}}, {}).first, Status::not_compared)
      << "no members";
  EXPECT_EQ(decision_on("islands", {{"islands", 0}}, {}, server),
            std::pair(Status::not_compared, Reason::no_value_now));
}

TEST(Decide, IdleTrafficIsWorseOnlyIfItsQuietestWindowIs) {
  for (const Tallied& before : {Tallied{{"traffic", 12}, {"steady_traffic", 12}}, Tallied{{"traffic", 12}}}) {
    EXPECT_EQ(decision_on("traffic", before, {{"traffic", 18}, {"steady_traffic", 12}}),
              std::pair(Status::tolerated, Reason::timer_phase));
    EXPECT_EQ(decision_on("traffic", before, {{"traffic", 18}, {"steady_traffic", 18}}).first, Status::worse);
  }
}

TEST(Decide, ASlowerStartIsWorseUnderItsOwnName) {
  const Tallied before = {{"startup", kMillisecond}, {"merge", kSecond}};
  const Tallied now = {{"startup", 2 * kSecond}, {"merge", 3 * kSecond}};
  EXPECT_EQ(decision_on("startup", before, now).first, Status::worse);
  EXPECT_EQ(decision_on("merge", before, now), std::pair(Status::tolerated, Reason::slower_start));
  EXPECT_EQ(decision_on("merge", before, {{"startup", 2 * kSecond}, {"merge", 5 * kSecond}}).first,
            Status::worse);
  EXPECT_EQ(decision_on("startup", before, {{"startup", 9 * kMillisecond}, {"merge", kSecond}}).first,
            Status::same);
}

TEST(TrafficLimit, Is30TimesTheBusiestRun_UnlessTheBaselineCrashedOrWasSilent) {
  Samples before = {.sent = {50, 100},
                    .named = {{"crashes", {0, 0}}, {"time_since_fault", {kMinute, kMinute}}}};
  const scenario::TrafficLimit limit = traffic_limit(before, expecting({})).value();
  EXPECT_FALSE(limit.is_exceeded(3'000, kSecond));
  EXPECT_TRUE(limit.is_exceeded(3'001, kMinute));
  EXPECT_FALSE(limit.is_exceeded(6'000, 2 * kMinute));
  before.named["crashes"] = {1, 0};
  EXPECT_FALSE(traffic_limit(before, expecting({})));
  EXPECT_FALSE(traffic_limit({.sent = {0}, .named = {{"crashes", {0}}}}, expecting({})));
}

TEST(Decide, AFewMillisecondsExcuseNoFlood) {
  for (const char* const time : {"startup", "merge"})
    EXPECT_EQ(
        decision_on("bytes", {{time, 5 * kMillisecond}, {"bytes", 100}}, {{time, 1}, {"bytes", 400}}).first,
        Status::worse);
}

}  // namespace
}  // namespace hearsay::regression
