// Invariants in the end, and at any time.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::HasSubstr;

scenario::Scenario with_invariant(bool is_always) {
  return written_server("versions", [&](scenario::Server& server) {
    scenario::RequestSpec& ask = server.invariants["slots"];
    ask.form = scenario::RequestSpec::Form::run;
    ask.is_always = is_always;
  });
}

void answer_invariant(Written& run, Tick at, NodeId node, std::optional<bool> holds,
                      std::string_view answer = "") {
  run.add(history::InvariantReply{at, node, "slots", holds, answer, holds ? "" : "no answer in 5s"});
}

TEST(Invariants, OnlyTheLastAnswerCountsInTheEnd) {
  Written run(with_invariant(false));
  for (NodeId node = 0; node < 3; ++node) answer_invariant(run, kSecond, node, false, "slot 7 is open");
  for (NodeId node = 0; node < 3; ++node)
    answer_invariant(run, 9 * kSecond, node, node != 1, "slot 12 is open");
  const std::vector<metrics::Finding> broken = run.end().findings_of(kBroken);
  ASSERT_EQ(broken.size(), 1U);
  EXPECT_EQ(broken[0].node, 1U);
  EXPECT_THAT(broken[0].text, HasSubstr("slot 12 is open"));
  EXPECT_THAT(signature_of(broken[0]), HasSubstr("slots: slot # is open"));
}

TEST(Invariants, ANodeWithoutAnAnswerNeitherBreaksNorPassesOne) {
  Written run(with_invariant(false));
  answer_invariant(run, kSecond, 0, true);
  answer_invariant(run, kSecond, 1, true);
  answer_invariant(run, kSecond, 2, std::nullopt);
  const metrics::ProgramResult found = run.end();
  EXPECT_TRUE(found.findings_of(kBroken).empty());
  EXPECT_FALSE(found.stats_of(kBroken));
}

TEST(Invariants, TheAnswerOfADeadNodeDoesNotCount) {
  Written run(with_invariant(false));
  for (NodeId node = 0; node < 3; ++node) answer_invariant(run, kSecond, node, node != 2);
  run.add(history::NodeChange{2 * kSecond, 2, history::NodeChange::Type::killed, kNoFault, true});
  EXPECT_EQ(run.end().stats_of(kBroken).value().sum, 0);
}

TEST(Invariants, OneWithAlwaysStaysBrokenAndCountsEachNodeOnce) {
  Written run(with_invariant(true));
  answer_invariant(run, kSecond, 0, false, "epoch 3 goes back");
  answer_invariant(run, 2 * kSecond, 0, false, "epoch 4 goes back");
  for (NodeId node = 0; node < 3; ++node) answer_invariant(run, 9 * kSecond, node, true);
  const std::vector<metrics::Finding> breaches = run.end().findings_of(kBreaches);
  ASSERT_EQ(breaches.size(), 1U);
  EXPECT_EQ(breaches[0].at, kSecond);
}

TEST(Invariants, OneThatIsBrokenAtTheLastLookIsNoPass) {
  for (const bool mends : {false, true}) {
    Written run(with_invariant(false));
    for (NodeId node = 0; node < 3; ++node) answer_invariant(run, kSecond, node, true);
    run.conclude();
    answer_invariant(run, 61 * kSecond, 1, false);
    answer_invariant(run, 62 * kSecond, 1, true);
    answer_invariant(run, 63 * kSecond, 2, false);
    answer_invariant(run, 64 * kSecond, 2, mends);
    const metrics::ProgramResult found = run.finish();
    EXPECT_EQ(found.description_error.contains("on node 2, and was still broken"), !mends);
    EXPECT_EQ(static_cast<bool>(found.stats_of(kBroken)), mends);
  }
}

TEST(Invariants, OneThatAnExceptedStepHasBrokenIsWatchedForARelapse) {
  for (const bool breaks : {false, true}) {
    Written run(written_server("versions", [](scenario::Server& server) {
      server.invariants["slots"].is_always = true;
      server.invariants["slots"].except = {"kill"};
    }));
    run.add(history::PhaseChange{kSecond, history::Phase::wait});
    run.add(history::InvariantReply{
        .at = 2 * kSecond, .node = 1, .invariant = "slots", .holds = !breaks, .is_excepted = true});
    for (NodeId node = 0; node < 3; ++node) answer_invariant(run, 3 * kSecond, node, true);
    EXPECT_EQ(run.checks().watch_until() >= 72 * kSecond, breaks);
  }
}

}  // namespace
}  // namespace hearsay::checks
