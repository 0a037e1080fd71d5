// How recovery is judged.

#include <gtest/gtest.h>

#include "tests/verdict/samples.hpp"

namespace hearsay::verdict {
namespace {

ExpectationResult judged_recovery(const metrics::Recovery& recovery,
                                  const std::string& that = "recovery <= 10s") {
  metrics::Outcome outcome = outcome_of(20, 0);
  outcome.recovery = recovery;
  return evaluate(expecting({that}), outcome).expectations.at(0);
}

TEST(JudgeRecovery, IsAFactInMilliseconds) {
  const ExpectationResult in_time = judged_recovery({.longest = 10 * kSecond});
  EXPECT_EQ(in_time.verdict, Verdict::pass);
  EXPECT_EQ(in_time.observed, 10'000);
  EXPECT_EQ(in_time.why, "it is 10s");
  EXPECT_EQ(judged_recovery({.longest = 10 * kSecond + 1}).verdict, Verdict::fail);
}

TEST(JudgeRecovery, InfiniteIfItNeverCame) {
  const ExpectationResult never = judged_recovery({.longest = kNever});
  EXPECT_EQ(never.verdict, Verdict::fail);
  EXPECT_EQ(never.observed, std::nullopt);
  EXPECT_EQ(never.why,
            "it is infinite, since nodes still lacked versions when the run ended (to wait longer, raise "
            "publish.deadline)");
  EXPECT_EQ(judged_recovery({.longest = kNever, .unhealed = 1}).verdict, Verdict::fail);
}

TEST(JudgeRecovery, InconclusiveWhereARunEndedBeforeTheFaultsHealed) {
  const ExpectationResult unseen = judged_recovery({.longest = kSecond, .unhealed = 1});
  EXPECT_EQ(unseen.verdict, Verdict::inconclusive);
  EXPECT_EQ(unseen.observed, std::nullopt);
  EXPECT_EQ(unseen.why, "the run ended before the faults had healed");
}

TEST(JudgeRecovery, OfAnInterruptedRunMayYetCome) {
  metrics::Outcome outcome = outcome_of(20, 0);
  outcome.interrupted = true;
  outcome.recovery = metrics::Recovery{.longest = kNever};
  EXPECT_EQ(evaluate(expecting({"recovery <= 10s"}), outcome).expectations.at(0).verdict, Verdict::inconclusive);
}

}  // namespace
}  // namespace hearsay::verdict
