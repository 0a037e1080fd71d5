#include "runner/progress.hpp"

#include <gmock/gmock.h>

#include <string>
#include <thread>

#include "tests/support/wait_until.hpp"

namespace hearsay::runner {
namespace {

class Lines final : public Listener {
 public:
  void progress(const std::string& line) override {
    if (!line.empty()) last = line;
  }
  void completed(const std::optional<Completion>& completion) override { has_share = completion.has_value(); }
  std::string last;
  bool has_share = false;
};

void spend_a_moment() {
  const Stopwatch stopwatch;
  while (stopwatch.passed() < kMillisecond) std::this_thread::yield();
}

TEST(PlanOfWork, CoversTheLaterParts) {
  WorkPlan plan(nobody(), 3);
  for (std::size_t part = 0; part < 3; ++part) plan.expect(part, 10);
  Progress first(plan, 0, 10);
  EXPECT_FALSE(plan.completion().left);
  spend_a_moment();
  first.done(5);
  EXPECT_NEAR(plan.completion().share, 5.0 / 30, 1e-6);
  plan.finish(2);
  EXPECT_NEAR(plan.completion().share, 5.0 / 20, 1e-6);
  EXPECT_GE(plan.completion().left, 3 * kMillisecond);
}

TEST(PlanOfWork, GrowsWithRunsThatItDidNotExpect) {
  Lines lines;
  WorkPlan plan(lines);
  Progress(plan, 0, 6).done(6);
  const Progress more(plan, 0, 6, "loss");
  EXPECT_EQ(lines.last, "loss: 6 of 12 runs done");
}

TEST(PlanOfWork, GivesAProgramNoLimitOfTimeAndNoCommits) {
  Lines lines;
  WorkPlan plan(lines);
  Progress progress(plan, 0, 1);
  testing::wait_until([&] {
    progress.progress({.now = 254 * kSecond,
                       .end = 60 * kSecond,
                       .published = 10,
                       .sent = 99,
                       .stage = engine::Progress::Stage::recovery});
    return lines.last != "running";
  });
  EXPECT_EQ(lines.last, "waiting for a repair at 254 s, 10 writes, 99 messages");
  EXPECT_FALSE(lines.has_share);
}

TEST(PlanOfWork, NamesThePhaseIfTheRestIsUnknown) {
  Lines lines;
  WorkPlan plan(lines);
  Progress(plan, 0, 6).done(6);
  EXPECT_TRUE(lines.has_share);
  plan.set_estimate(EstimateKind::unknown);
  const Progress more(plan, 0, 6, "loss");
  EXPECT_EQ(lines.last, "loss: 6 of 12 runs done; adding runs to decide a change");
  EXPECT_FALSE(lines.has_share);
}

}  // namespace
}  // namespace hearsay::runner
