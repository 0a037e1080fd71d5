// `check` adds runs of a program only where something looks worse.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "compare/check.hpp"
#include "regression/decide.hpp"
#include "regression/unpaired_test.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::compare {
namespace {

class SequentialCheck : public ::testing::Test {
 protected:
  using Verdict = verdict::Verdict;
  using Build = std::function<void(std::uint64_t seed, metrics::Outcome& run)>;

  /// The detection takes up to half as long again. One seed in fifty is 100 times slower.
  static Build detecting(Duration usual, std::uint64_t salt = 0) {
    return [=](std::uint64_t seed, metrics::Outcome& run) {
      const auto spread = static_cast<Duration>((seed * 37 + salt) % 50);
      run.programs.value()
          .measure("detection")
          .add(spread == 24 ? 100 * usual : usual + usual * spread / 100);
    };
  }

  static Build finding(const char* figure, std::uint64_t in_seed) {
    return [=](std::uint64_t seed, metrics::Outcome& run) {
      if (seed == in_seed) add_finding(run, figure, {.text = "odd", .kind = {"odd", ""}});
    };
  }

  report::CheckResult checked(const Build& before, const Build& now, std::uint32_t first) {
    const Build* build = &before;
    ScriptedRunner runner([&](const scenario::Scenario& each) {
      metrics::Outcome run = outcome_with(each);
      (*build)(each.seed, run);
      return run;
    });
    CheckJob work = {.scenario = runner::load_text("[nodes]\ncommand = 'it'\nport = 1", "it.toml", {}),
                     .keys = {},
                     .runs = 5,
                     .adds_runs = has_full_baseline_};
    work.before = measure_baseline(runner, {work}, {}, {}).at(0).entry;
    EXPECT_EQ(work.before->samples.runs(), has_full_baseline_ ? 200U : 5U);
    work.runs = first;
    build = &now;
    return check(runner, {work}, {}).at(0).check.value();
  }

  bool has_full_baseline_ = true;
};

TEST_F(SequentialCheck, AnUnchangedBuildPassesAtItsFirstLook_AndSaysWhatItCouldSee) {
  const report::CheckResult check = checked(detecting(kSecond), detecting(kSecond), 2);
  EXPECT_EQ(check.verdict, Verdict::pass);
  EXPECT_EQ(check.result.outcome.runs, 2U);
  EXPECT_THAT(conclude(report::CheckResults{{check}}).notes.back().text,
              ::testing::HasSubstr("with at least 78% of all seeds"));  // 0.22 * 0.22 < 5%
}

TEST_F(SequentialCheck, ANaturallySlowRunIsNoAlarm) {
  EXPECT_EQ(checked(detecting(kSecond), detecting(kSecond, 37), 6).verdict, Verdict::pass);
}

TEST_F(SequentialCheck, TwiceTheDetectionTimeFailsWithinFewRuns) {
  const report::CheckResult check = checked(detecting(kSecond), detecting(2 * kSecond), 2);
  EXPECT_EQ(check.verdict, Verdict::fail);
  EXPECT_EQ(check.result.outcome.runs, 4U);
}

TEST_F(SequentialCheck, AnOutlierOfTheBaselineHidesNoChangeInSomeRuns) {
  const report::CheckResult check = checked(
      detecting(kSecond),
      [](std::uint64_t seed, metrics::Outcome& run) {
        run.programs.value().measure("detection").add(seed % 3 == 0 ? 2 * kSecond : kSecond);
      },
      50);
  ASSERT_EQ(check.verdict, Verdict::fail);
  EXPECT_THAT(report::change_text(*regression::most_informative(check.changes)),
              ::testing::ContainsRegex("p90 of the runs, grew from 1.4.s to 2s"));
}

TEST_F(SequentialCheck, OneNewFailureIsNoPass_ButOneNewWarningIs) {
  EXPECT_EQ(checked(finding("", 0), finding("missing", 3), 50).verdict, Verdict::inconclusive);
  EXPECT_EQ(checked(finding("missing", 190), finding("missing", 3), 50).verdict, Verdict::pass);
  EXPECT_EQ(checked(finding("", 0), finding("", 3), 50).verdict, Verdict::pass);
}

TEST_F(SequentialCheck, ABaselineThatIsTooSmallIsToldToGrow) {
  has_full_baseline_ = false;
  const report::CheckResult check = checked(detecting(6 * kSecond), detecting(26 * kSecond), 5);
  EXPECT_EQ(check.verdict, Verdict::inconclusive);
  EXPECT_THAT(check.reasons, ::testing::ElementsAre(::testing::EndsWith("--update --repeat 50")));
}

TEST_F(SequentialCheck, AFixGetsTheRunsThatShowIt_AndAnOldFailureIsCalledOld) {
  const Build failing = [](std::uint64_t seed, metrics::Outcome& run) {
    if (seed % 4 == 0) add_finding(run, "", {.text = "odd", .kind = {"odd", ""}});
  };
  const auto text_of = [](const report::CheckResult& check) {
    return to_text(report::CheckResults{{check}}, {conclude(report::CheckResults{{check}})});
  };
  const report::CheckResult fixed = checked(failing, finding("", 0), 6);
  EXPECT_EQ(fixed.verdict, Verdict::pass);
  EXPECT_THAT(text_of(fixed), ::testing::ContainsRegex("odd +50 of 200 +0 of 24 +fixed"));
  EXPECT_THAT(text_of(checked(failing, failing, 6)),
              ::testing::HasSubstr("old, as in the baseline: with seed 4: odd"));
}

TEST(Score, IsTheExactProbabilityOfFisher) {
  EXPECT_NEAR(regression::score_of({1, 2, 3}, {4, 5, 6}), 1.0 / 20, 1e-12);
  EXPECT_NEAR(regression::score_of({0, 0, 0, 1}, {0, 1, 1, 1}), 17.0 / 70, 1e-12);
  EXPECT_EQ(regression::score_of({100, 100}, {109, 109}, 1.1), 1);
}

TEST_F(SequentialCheck, AnInterruptionKeepsWhatIsDecided_AndPassesNothingElse) {
  ScriptedRunner runner([](const scenario::Scenario& each) { return outcome_with(each); });
  CheckJob work = {.scenario = runner::load_text("[nodes]\ncommand = 'it'\nport = 1", "it.toml", {}),
                   .keys = {},
                   .runs = 6,
                   .adds_runs = true};
  work.before = measure_baseline(runner, {work}, {}, {}).at(0).entry;
  // Each scenario gets two runs, and then the first one gets its other four.
  runner.interrupt_after = runner.started.size() + 11;
  const std::vector<CheckJobResult> all = check(runner, {work, work, work}, {});
  EXPECT_EQ(all[0].check.value().verdict, Verdict::pass);
  EXPECT_THAT(all[1].check.value().reasons, ::testing::Contains(::testing::HasSubstr("interrupted")));
  EXPECT_EQ(all[2].check.value().verdict, Verdict::inconclusive);
}

}  // namespace
}  // namespace hearsay::compare
