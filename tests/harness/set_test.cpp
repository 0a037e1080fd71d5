// Sets are judged by what nodes serve, and a cause is named only if the history shows it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/harness/played.hpp"

namespace hearsay::harness {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// One version, which `other` never serves. A fault is called "loss".
struct OneLacks {
  static scenario::Scenario scenario() {
    scenario::Scenario made = played_scenario("broadcast", 1);
    made.cluster.nodes = 2;
    made.clients.count = 1;
    made.faults.emplace_back().name = "loss";
    return made;
  }
  OneLacks() {
    cluster.serves = [](NodeId node, const Played::Written&) { return node == 0; };
    cluster.run_until(20 * kMillisecond);
  }
  metrics::Finding finding() { return cluster.finish().findings_of("missing").at(0); }

  Played cluster{scenario()};
};

TEST(Sets, PassIfAllNodesServeAll) {
  for (const char* name : {"broadcast", "g-set"}) {
    Played cluster(played_scenario(name, 10));
    cluster.alters = [](const Played::Asked&, Json& answer) {
      for (Json& part : answer)
        if (part == Json::array()) part = nullptr;  // as Go writes an empty list
    };
    const metrics::ProgramResult found = cluster.finish();
    EXPECT_FALSE(fails(found)) << name;
    EXPECT_THAT(found.findings_of(checks::kWarning), IsEmpty());
    EXPECT_EQ(cluster.spread().events.size(), 30U);
  }
}

TEST(Sets, FailForAWrongValueInAnyRead) {
  const auto said = [](const Json& list) {
    Played cluster(played_scenario("broadcast", 20));
    cluster.alters = [&](const Played::Asked& request, Json& answer) {
      if (answer.contains("messages") && request.at > 50 * kMillisecond && request.at < kSecond)
        answer["messages"] = list;
    };
    return cluster.finish().findings_of("crashes").at(0).text;
  };
  EXPECT_THAT(said({0, 1, 0}), HasSubstr("0 more than once"));
  EXPECT_THAT(said({0, 20}), HasSubstr("20, which nobody wrote"));
  EXPECT_THAT(said({0, "1"}), HasSubstr("where a number should be"));
  EXPECT_THAT(said(7), HasSubstr("without saying what it holds"));
}

TEST(Sets, WarnIfReadsGoBackwards) {
  Played cluster(played_scenario("broadcast", 50));
  cluster.serves = [&](NodeId, const Played::Written&) { return cluster.now() / (250 * kMillisecond) != 1; };
  const metrics::ProgramResult found = cluster.finish();
  EXPECT_FALSE(fails(found));
  EXPECT_THAT(kinds_of(found.findings_of(checks::kWarning)), ElementsAre("reads-go-back"));
}

TEST(Sets, SayWhenANodeStillServedWhatItLost) {
  Played cluster(played_scenario("broadcast", 20));
  cluster.serves = [&](NodeId, const Played::Written&) { return cluster.now() < 10 * kSecond; };
  const metrics::ProgramResult found = cluster.finish();
  EXPECT_EQ(found.findings_of("gone").size(), 20U);
  EXPECT_EQ(found.missing, 60U);
  EXPECT_THAT(found.findings_of("gone")[0].text,
              AllOf(HasSubstr("still served the write at"), HasSubstr("no longer at 1m")));
}

TEST(Sets, TellANodeThatForgetsAllFromOneThatAnswersEarly) {
  const auto kinds = [](Tick keeps_until) {
    Played cluster(played_scenario("broadcast", 50));
    cluster.run_until(510 * kMillisecond);
    for (NodeId node = 0; node < 3; ++node) cluster.restart(node);
    cluster.serves = [=](NodeId, const Played::Written& write) { return write.at <= keeps_until; };
    return kinds_of(cluster.finish().findings_of("gone"));
  };
  EXPECT_THAT(kinds(0), ElementsAre("forgets-all"));
  EXPECT_THAT(kinds(400 * kMillisecond), ElementsAre("answers-early"));
}

TEST(Sets, BlameTheSenderOfTheOnlyMessageThatWasDropped) {
  OneLacks run;
  run.cluster.send(0, 1, {{"value", 0}}, 1);
  const metrics::Finding finding = run.finding();
  EXPECT_EQ(finding.kind.name, "not-retried");
  EXPECT_EQ(finding.node, 1U);
  EXPECT_THAT(finding.text, HasSubstr("\"loss\" dropped the only message"));
}

TEST(Sets, BlameANodeThatSentNothing) { EXPECT_EQ(OneLacks().finding().kind.name, "not-sent"); }

TEST(Sets, BlameAReceiverOnlyIfNothingWasLost) {
  OneLacks ignores;
  ignores.cluster.send(0, 1, {{"value", 0}});
  EXPECT_EQ(ignores.finding().kind.name, "not-kept");

  OneLacks fetches;
  fetches.cluster.send(0, 1, {{"announces", 0}});
  fetches.cluster.send(1, 0, {{"wants", 0}}, 1);
  EXPECT_EQ(fetches.finding().kind.name, "not-reached");
}

TEST(Sets, NameNoCauseInMessagesThatTheyCannotRead) {
  OneLacks run;
  run.cluster.send(0, 1, {{"bitmap", "1"}}, 1);
  const metrics::Finding finding = run.finding();
  EXPECT_EQ(finding.kind.name, "not-reached");
  EXPECT_THAT(finding.text, HasSubstr("\"loss\" dropped 1 message from node 0 at 20ms"));
}

TEST(Sets, TakeNoSequenceNumberForAValue) {
  OneLacks run;
  run.cluster.send(0, 1, {{"first", 0}, {"next", 1}});
  const metrics::Finding finding = run.finding();
  EXPECT_EQ(finding.kind.name, "not-reached");
  EXPECT_THAT(finding.text, HasSubstr("no message to node 1 was lost"));
}

// Other nodes serve each version 100 ms after its write. The last read that misses it comes just before that.
TEST(Sets, HaveTheFiguresOfMaelstrom) {
  Played cluster(played_scenario("broadcast", 500));
  cluster.serves = [&](NodeId node, const Played::Written& write) {
    return node == write.node || cluster.now() >= write.at + 100 * kMillisecond;
  };
  const metrics::MaelstromMetrics figures = cluster.finish().maelstrom;
  EXPECT_EQ(figures.operations, 1003U);
  EXPECT_EQ(figures.answered, 1003U);
  EXPECT_EQ(figures.stable, 500U);
  EXPECT_EQ(figures.lost, 0U);
  // Reads of the other two nodes come every 15 ms, so the median gap is ln 2 times that.
  EXPECT_NEAR(static_cast<double>(figures.median), 89'600, 3'000);
  EXPECT_LT(figures.max, 100 * kMillisecond);
}

/// A timed run of one version, which node 1 serves from 3 s on.
TimelineEvent learning_at_three_seconds(bool is_dirty, std::size_t& reads) {
  scenario::Scenario scenario = OneLacks::scenario();
  scenario.clients.timed = true;
  Played cluster(scenario);
  cluster.serves = [&](NodeId node, const Played::Written&) {
    return node == 0 || cluster.now() >= 3 * kSecond;
  };
  cluster.at(11 * kMillisecond, [&] { cluster.send(0, 1, {{"announces", 0}}); });
  if (is_dirty) cluster.at(3 * kSecond, [&] { cluster.client.saw_activity(1); });
  cluster.run_until(60 * kSecond);
  EXPECT_TRUE(cluster.has_settled());
  reads = cluster.asked.size();
  return cluster.spread().events.at(1);
}

TEST(Sets, ReachANodeWhenItServesThemAndKnowHowExactThatIs) {
  std::size_t reads = 0;
  const TimelineEvent saw_activity = learning_at_three_seconds(true, reads);
  EXPECT_EQ(saw_activity.earliest, 3 * kSecond);
  EXPECT_LE(saw_activity.at, 3'060 * kMillisecond);
  const TimelineEvent polled = learning_at_three_seconds(false, reads);
  EXPECT_LT(polled.earliest, 3 * kSecond);
  EXPECT_GE(polled.at, 3 * kSecond);
  EXPECT_LE(polled.at - polled.earliest, 3 * kSecond / 8);
  EXPECT_LT(reads, 40U);
}

}  // namespace
}  // namespace hearsay::harness
