#include "testgen/pairs.hpp"

#include <gtest/gtest.h>

#include <set>

#include "runner/load.hpp"
#include "search/list.hpp"
#include "testgen/generate.hpp"

namespace hearsay::search {
namespace {

class PairsOfSteps : public ::testing::Test {
 protected:
  PairsOfSteps() { menu_.detection = 4 * kSecond; }

  ProgramUnderTest subject_ =
      program_of(runner::load_text("[nodes]\ncommand = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = "
                                   "'down (.+)' }\nactions.tag = { send = 'tag' }",
                                   "it", {}));
  testgen::FaultCatalog menu_ = catalog_of(subject_, {{80}, {80}});
};

TEST_F(PairsOfSteps, ComeOnceEach_InAnOrderThatFollowsFromTheSeed) {
  const auto of_turn = [&](std::uint64_t seed, std::uint64_t turn) {
    return testgen::pairs_of_turn(menu_, faults::RandomSource(RandomKey(seed, "pairs")), turn);
  };
  std::vector<std::size_t> all;
  for (std::uint64_t turn = 0; all.size() < menu_.pairs.size(); ++turn)
    std::ranges::copy(of_turn(1, turn), std::back_inserter(all));
  EXPECT_GT(all.size(), 100U);
  EXPECT_EQ(std::set(all.begin(), all.end()).size(), menu_.pairs.size());
  EXPECT_NE(of_turn(1, 0), of_turn(2, 0));
}

TEST_F(PairsOfSteps, FollowTheMeasuredTimes_AndEndWithALostChangeAndADeath) {
  std::size_t pairs = 0;
  for (std::uint64_t run = 0; run < 60; ++run) {
    const search::Test row = generated_test(subject_, menu_, testgen::seed_of_run(1, run));
    const std::vector<testgen::TestStep>& steps = row.test.steps;
    for (const testgen::DrawnPair& pair : row.test.pairs) {
      const auto first = std::ranges::find(steps, pair.first, &testgen::TestStep::name);
      const auto second = std::ranges::find(steps, pair.second, &testgen::TestStep::name);
      const Duration later = second->at() - first->at();
      const testgen::StepPair::Moment moment = menu_.pairs.at(pair.place).moment;
      const Duration after_end = later - first->length().value_or(0);
      if (moment == testgen::StepPair::Moment::suspected) {
        EXPECT_TRUE(later >= 2 * kSecond && later < 4 * kSecond);
      } else {
        EXPECT_TRUE(std::abs(after_end) < kSecond &&
                    (after_end > 0) == (moment == testgen::StepPair::Moment::after_end));
      }
      const auto loss = std::ranges::find(second, steps.end(), "settle", &testgen::TestStep::kind) + 1;
      EXPECT_EQ(loss->get<double>("probability"), 1);
      EXPECT_EQ(loss[1].kind, "action");
      EXPECT_TRUE(steps.back().is_death());
      EXPECT_NO_THROW(scenario_of(row, subject_));
      ++pairs;
    }
  }
  EXPECT_GT(pairs, 30U);
}

}  // namespace
}  // namespace hearsay::search
