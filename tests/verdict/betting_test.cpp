#include "verdict/betting.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cmath>
#include <vector>

#include "tests/verdict/looking.hpp"

namespace hearsay::verdict {
namespace {

BettedMean mean_of(const std::vector<double>& values) {
  BettedMean mean;
  for (const double value : values) mean.add(value);
  return mean;
}

BettedMean of_successes(std::uint64_t k, std::uint64_t n) {
  BettedMean mean;
  mean.add(1, k);
  mean.add(0, n - k);
  return mean;
}

rc::Gen<std::vector<double>> some_values() {
  const auto share = rc::gen::map(rc::gen::inRange(0, 21), [](int twentieths) { return twentieths / 20.0; });
  return rc::gen::nonEmpty(rc::gen::container<std::vector<double>>(share));
}

constexpr double kError = 0.05;

TEST(BettedMean, WithoutValuesNothingIsShown) {
  EXPECT_FALSE(BettedMean().shows_above(0.001, 0.999));
  const Interval interval = BettedMean().two_sided(0.95);
  EXPECT_EQ(interval.low, 0);
  EXPECT_EQ(interval.high, 1);
}

TEST(BettedMean, CleanValuesCostLittleMoreThanTheExactLimitsOfAChance) {
  EXPECT_FALSE(of_successes(298, 298).shows_above(0.99, kError));
  EXPECT_TRUE(of_successes(299 + 69, 299 + 69).shows_above(0.99, kError)) << "ln 2 / ln(1 / 0.99) more";
}

// If they were throws of a coin, 40 values with mean 0.95 would prove no more than 83.7 %.
TEST(BettedMean, ValuesThatHardlyVarySayMore) {
  BettedMean mean;
  mean.add(0.94, 20);
  mean.add(0.96, 20);
  EXPECT_TRUE(mean.shows_above(0.87, kError));
  EXPECT_LT(mean.two_sided(0.9).high, 1);
}

RC_GTEST_PROP(BettedMean, BothSidesMirrorEachOther, ()) {
  std::vector<double> values = *some_values();
  const BettedMean mean = mean_of(values);
  for (double& value : values) value = 1 - value;
  const double bound = *rc::gen::inRange(1, 100) / 100.0;
  RC_ASSERT(mean.shows_below(bound, kError) == mean_of(values).shows_above(1 - bound, kError));
}

RC_GTEST_PROP(BettedMean, LimitsEncloseTheMeanAndWidenWithConfidence, ()) {
  const BettedMean mean = mean_of(*some_values());
  RC_ASSERT(mean.two_sided(0.99).low <= mean.two_sided(0.9).low);
  RC_ASSERT(mean.two_sided(0.9).low <= mean.mean());
  RC_ASSERT(mean.mean() <= mean.two_sided(0.9).high + 1e-8);
  RC_ASSERT(mean.two_sided(0.9).high <= mean.two_sided(0.99).high + 1e-8);
}

RC_GTEST_PROP(BettedMean, AGreaterValueShowsNoLess, ()) {
  std::vector<double> values = *some_values();
  const BettedMean before = mean_of(values);
  values.front() = 1;
  const double bound = *rc::gen::inRange(1, 100) / 100.0;
  RC_ASSERT(!before.shows_above(bound, kError) || mean_of(values).shows_above(bound, kError));
}

RC_GTEST_PROP(BettedMean, TimesIsAsIfAllCameSoOften, ()) {
  std::vector<double> values = *some_values();
  const BettedMean thrice = mean_of(values).times(3);
  const std::vector<double> once = values;
  for (int i = 0; i < 2; ++i) values.insert(values.end(), once.begin(), once.end());
  RC_ASSERT(thrice.count() == values.size());
  RC_ASSERT(std::abs(thrice.two_sided(0.9).low - mean_of(values).two_sided(0.9).low) < 1e-8);
}

// Throws of a coin whose chance is exactly the bound, with a check after every throw.
TEST(BettedMean, LookingAtEveryValueErrsNoMoreThanStated) {
  for (const double chance : {0.5, 0.9, 0.99}) {
    const auto errs = [=](std::uint64_t k, std::uint64_t n) {
      return of_successes(k, n).shows_above(chance, kError);
    };
    EXPECT_LE(ever(chance, 1000, errs), kError) << chance;
  }
}

// Values of 0, 1/2 and 1 with the probabilities 0.05, 0.1 and 0.85. The chances are exact multinomial sums.
TEST(BettedMean, ValuesBetweenErrNoMoreThanStated) {
  constexpr std::uint64_t kValues = 60;
  const std::vector<long double> zeros = binomial(kValues, 0.05L);
  long double wrong_low = 0;
  long double wrong_high = 0;
  for (std::uint64_t zero = 0; zero <= kValues; ++zero) {
    const std::vector<long double> halves = binomial(kValues - zero, 0.1L / 0.95L);
    for (std::uint64_t half = 0; half <= kValues - zero; ++half) {
      BettedMean mean;
      mean.add(0, zero);
      mean.add(0.5, half);
      mean.add(1, kValues - zero - half);
      if (mean.shows_above(0.9, kError)) wrong_low += zeros[zero] * halves[half];
      if (mean.shows_below(0.9, kError)) wrong_high += zeros[zero] * halves[half];
    }
  }
  EXPECT_LE(static_cast<double>(wrong_low), kError);
  EXPECT_LE(static_cast<double>(wrong_high), kError);
}

}  // namespace
}  // namespace hearsay::verdict
