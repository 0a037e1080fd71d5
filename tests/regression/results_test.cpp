// `check` sees every result of a run get worse.

#include "regression/decide.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "checks/kinds.hpp"
#include "tests/regression/sides.hpp"

namespace hearsay::regression {
namespace {

using Shown = std::function<void(std::uint32_t run, metrics::ProgramResult& found)>;
using Subjects = std::map<std::string, Verdict>;

metrics::Outcome fifty_runs(const Shown& show) {
  metrics::Outcome all;
  for (std::uint32_t run = 0; run < 50; ++run) {
    metrics::Outcome one = outcome_of(10, 0);
    show(run, one.programs.emplace());
    run == 0 ? void(all = one) : metrics::merge(all, std::move(one));
  }
  return all;
}

Subjects not_passing(const Samples& before, const metrics::Outcome& now) {
  Subjects all;
  for (const Change& change : changes(before, expecting({}), now, 1e-5))
    if (change.is_worse() || change.is_undecided())
      all[change.name] = change.is_worse() ? Verdict::fail : Verdict::inconclusive;
  return all;
}

Subjects not_passing(const Shown& before, const Shown& now) {
  return not_passing(samples_of(expecting({}), fifty_runs(before)), fifty_runs(now));
}

/// The first six runs have the value `of_few`.
Shown measuring(std::string_view figure, std::int64_t usual, std::optional<std::int64_t> of_few = {}) {
  return [=](std::uint32_t run, metrics::ProgramResult& found) {
    found.measure(figure).add(run < 6 ? of_few.value_or(usual) : usual);
  };
}

Shown warning_of(const std::string& kind) {
  return [=](std::uint32_t, metrics::ProgramResult& found) { found.add("", {.kind = {kind}}); };
}

TEST(AllResults, EachFigureInTheTableOfChecksCanGetWorse) {
  for (const checks::Kind& kind : checks::kinds())
    for (const checks::MetricSpec& figure : kind.metrics) {
      if (figure.meaning.empty()) continue;  // It only serves another metric.
      if (!figure.is_compared) continue;
      const std::string name(figure.name);
      const std::int64_t good = figure.counts_findings() ? 0 : 2 * kSecond;
      const std::int64_t bad = figure.counts_findings() ? 1 : 20 * kSecond;
      EXPECT_EQ(not_passing(measuring(name, good), measuring(name, bad)), (Subjects{{name, Verdict::fail}}));
      EXPECT_EQ(not_passing(measuring(name, good), measuring(name, good, bad)),
                (Subjects{{name, Verdict::inconclusive}}));
      EXPECT_EQ(not_passing(measuring(name, bad), measuring(name, good)), Subjects()) << name;
    }
}

TEST(AllResults, ANewWarningIsWorse_AlsoInThePlaceOfAnother) {
  EXPECT_EQ(not_passing(measuring("crashes", 0), warning_of("slow")), (Subjects{{"slow", Verdict::fail}}));
  EXPECT_EQ(not_passing(warning_of("slow"), warning_of("slow")), Subjects());
  EXPECT_EQ(not_passing(warning_of("islands"), warning_of("slow")), (Subjects{{"slow", Verdict::fail}}));
}

TEST(AllResults, ARunThatDoesNotJudgeAFigureHidesNoOtherRun) {
  const auto but_one = [](Duration time) {
    return [=](std::uint32_t run, metrics::ProgramResult& found) {
      if (run != 7) found.measure("data_recovery").add(time);
    };
  };
  EXPECT_EQ(not_passing(but_one(0), but_one(kMinute)), (Subjects{{"data_recovery", Verdict::fail}}));
}

TEST(AllResults, ALongerRunMaySendMoreInProportion) {
  const auto sending = [](std::int64_t bytes, Duration time) {
    return [=](std::uint32_t, metrics::ProgramResult& found) {
      found.measure("bytes_since_fault").add(bytes);
      found.measure("time_since_fault").add(time);
    };
  };
  EXPECT_EQ(not_passing(sending(1'000, kMinute), sending(4'000, 4 * kMinute)), Subjects());
  EXPECT_EQ(not_passing(sending(1'000, kMinute), sending(40'000, 4 * kMinute)),
            (Subjects{{"bytes_since_fault", Verdict::fail}}));
}

TEST(AllResults, WithoutAnyCommitTheSlowestOneIsLost) {
  const metrics::Outcome good = fifty_runs(measuring("crashes", 0));
  metrics::Outcome bad = good;
  for (metrics::VersionRecord& version : bad.versions) version = lost(version.run);
  const auto of_ten_versions = [](const metrics::Outcome& before, const metrics::Outcome& now) {
    scenario::Scenario scenario = expecting({});
    scenario.publish.versions = 10;
    const std::vector<Change> all = changes(samples_of(scenario, before), scenario, now, 1e-5);
    const auto found = std::ranges::find(all, "commit_latency.max", &Change::name);
    return found == all.end() ? std::pair(0.0, 0.0) : std::pair(found->before, found->now);
  };
  EXPECT_EQ(of_ten_versions(good, bad), (std::pair<double, double>(kSecond, static_cast<double>(kNever))));
  EXPECT_EQ(of_ten_versions(bad, good), (std::pair<double, double>(static_cast<double>(kNever), kSecond)));
}

TEST(AllResults, WhatAnOldBaselineLacksIsNamed_AndIsNoAlarm) {
  Samples old = samples_of(expecting({}), fifty_runs(measuring("crashes", 0)));
  old.findings.reset();
  old.slowest.clear();
  const metrics::Outcome now = fifty_runs([](std::uint32_t run, metrics::ProgramResult& found) {
    measuring("islands", 1)(run, found);
    warning_of("islands")(run, found);
  });
  EXPECT_EQ(not_passing(old, now), Subjects());
  EXPECT_THAT(changes(old, expecting({}), now, 1e-5),
              ::testing::Contains(::testing::AllOf(::testing::Field(&Change::name, "islands"),
                                                   ::testing::Field(&Change::status, Status::not_compared))));
}

TEST(AllResults, AFixIsNotWorse_ButExcusesNoTraffic) {
  const auto with = [](std::int64_t crashes, Duration merge, std::int64_t bytes) {
    return [=](std::uint32_t, metrics::ProgramResult& found) {
      found.measure("crashes").add(crashes);
      found.measure("merge").add(merge);
      found.measure("bytes_since_fault").add(bytes);
    };
  };
  EXPECT_EQ(not_passing(with(1, kSecond, 100), with(0, 2 * kSecond, 900)), Subjects());
  EXPECT_EQ(not_passing(with(0, kNever, 100), with(0, kSecond, 100)), Subjects());
  EXPECT_EQ(not_passing(with(0, kNever, 100), with(0, kSecond, 900)),
            (Subjects{{"bytes_since_fault", Verdict::fail}}));
}

}  // namespace
}  // namespace hearsay::regression
