// `check` tells a true change of a program from its noise, and from a failure that its baseline has.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "regression/decide.hpp"
#include "tests/regression/sides.hpp"

namespace hearsay::regression {
namespace {

class NoisyProgram : public ::testing::Test {
 protected:
  /// Each run commits nine versions, and loses one.
  static metrics::Outcome thirty_runs(const std::function<void(metrics::ProgramResult& found)>& measure_run) {
    metrics::Outcome all;
    for (int run = 0; run < 30; ++run) {
      metrics::Outcome one = outcome_of(9, 1);
      metrics::ProgramResult& found = one.programs.emplace();
      found.add("missing", {.kind = {"not-retried"}, .version = 10});
      found.measure("missing").add(1);
      measure_run(found);
      run == 0 ? void(all = one) : metrics::merge(all, std::move(one));
    }
    return all;
  }

  /// Returns what is worse, or may be.
  static std::vector<std::string> complaints(const metrics::Outcome& before, const metrics::Outcome& now) {
    std::vector<std::string> all;
    for (const Change& change : changes(samples_of(expecting({}), before), expecting({}), now, 1e-5))
      if (change.is_worse() || change.is_undecided())
        all.push_back(change.name + (change.is_worse() ? "" : "?"));
    return all;
  }
};

TEST_F(NoisyProgram, PassesIfItOnlyDrawsOtherRandomNumbers) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test must repeat
  const auto noisy = [&random](metrics::ProgramResult& found) {
    const std::int64_t of_timer = random() % 2 == 0 ? 3 : 1;
    const std::int64_t of_padding = random() % 3 == 0 ? 4 : 1;
    found.measure("bytes").add(100'000 * of_timer * of_padding);
  };
  const metrics::Outcome before = thirty_runs(noisy);
  for (int release = 0; release < 5; ++release)
    EXPECT_THAT(complaints(before, thirty_runs(noisy)), ::testing::IsEmpty()) << release;
}

TEST_F(NoisyProgram, IsWorseIfItFallsMuteBesideALossThatItAlwaysHad) {
  const metrics::Outcome before =
      thirty_runs([](metrics::ProgramResult& found) { found.measure("undelivered").add(0); });
  const metrics::Outcome mute = thirty_runs([](metrics::ProgramResult& found) {
    found.add("undelivered", {.kind = {"never-delivers"}});
    found.measure("undelivered").add(1);
  });
  EXPECT_THAT(complaints(before, mute), ::testing::Contains("undelivered"));
}

}  // namespace
}  // namespace hearsay::regression
