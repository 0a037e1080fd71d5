#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "tests/faults/nodes.hpp"
#include "tests/faults/traffic.hpp"

namespace hearsay::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

std::string kill(const std::string& nodes, const std::string& more = "", const std::string& name = "crash") {
  return "[[fault]]\nname = \"" + name + "\"\nkind = \"kill\"\nnodes = " + nodes + "\n" + more + "\n";
}

class Kill : public ::testing::Test {
 protected:
  Nodes nodes_;
};

TEST_F(Kill, TakesNodesDownAtItsInstantForGood) {
  FaultLayer layer = layer_of(kill("[2, 4]", "at = \"5us\""));
  EXPECT_EQ(layer.next_action(), 5);
  EXPECT_THAT(acts(layer, nodes_, kHour), ElementsAre("5 wipe 2", "5 wipe 4"));
  EXPECT_EQ(layer.next_action(), kNever);
}

TEST_F(Kill, AtTimeZeroUnlessToldOtherwise) {
  FaultLayer layer = layer_of(kill("3"));
  EXPECT_EQ(layer.next_action(), 0);
}

TEST_F(Kill, EveryoneIsEveryNode) {
  FaultLayer layer = layer_of(kill("\"*\""));
  EXPECT_THAT(acts(layer, nodes_, 0), SizeIs(kNodes));
}

TEST_F(Kill, KeepsWhatTheyHeldIfToldSo) {
  FaultLayer layer = layer_of(kill("3", "state = \"keep\""));
  EXPECT_THAT(acts(layer, nodes_, 0), ElementsAre("0 kill 3"));
}

TEST_F(Kill, RestartsToTheMicrosecond) {
  FaultLayer layer = layer_of(kill("3", "at = \"5us\"\nrestart_after = \"10us\""));
  EXPECT_THAT(acts(layer, nodes_, 14), ElementsAre("5 wipe 3"));
  EXPECT_EQ(layer.next_action(), 15);
  EXPECT_THAT(acts(layer, nodes_, kHour), ElementsAre("15 restart 3"));
}

TEST_F(Kill, ARestartMayComeAtOnce) {
  FaultLayer layer = layer_of(kill("3", "restart_after = \"0s\""));
  layer.act(0, nodes_, true);
  EXPECT_THAT(nodes_.done, ElementsAre("wipe 3", "restart 3"));
  EXPECT_EQ(layer.next_action(), kNever);
}

TEST_F(Kill, AgainEvery) {
  FaultLayer layer = layer_of(kill("3", "at = \"5us\"\nevery = \"20us\"\nrestart_after = \"10us\""));
  EXPECT_THAT(acts(layer, nodes_, 44), ElementsAre("5 wipe 3", "15 restart 3", "25 wipe 3", "35 restart 3"));
}

TEST_F(Kill, OneThatIsUpAgainAtTheNextOpeningIsKilledInThatInstant) {
  FaultLayer layer = layer_of(kill("3", "every = \"10us\"\nrestart_after = \"10us\""));
  EXPECT_THAT(acts(layer, nodes_, 10), ElementsAre("0 wipe 3", "10 restart 3", "10 wipe 3"));
}

TEST_F(Kill, OneThatIsDownIsLeftAloneAndIsNoEvidence) {
  FaultLayer layer = layer_of(kill("[3, 4]", "restart_after = \"20us\"") +
                              kill("[4, 5]", "at = \"10us\"\nrestart_after = \"20us\"", "second"));
  EXPECT_THAT(acts(layer, nodes_, 29),
              ElementsAre("0 wipe 3", "0 wipe 4", "10 wipe 5", "20 restart 3", "20 restart 4"));
  EXPECT_THAT(acts(layer, nodes_, 30), ElementsAre("30 restart 5"));
  EXPECT_EQ(layer.hits(30)[0].hit, 2U);
  EXPECT_EQ(layer.hits(30)[1].hit, 1U);
}

// In each instant, faults heal before other faults act, in whatever order they are written.
TEST_F(Kill, HealsBeforeItHits) {
  const std::string first = kill("3", "restart_after = \"10us\"", "first");
  const std::string second = kill("3", "at = \"10us\"", "second");
  for (const std::string& both : {first + second, second + first}) {
    FaultLayer layer = layer_of(both);
    EXPECT_THAT(acts(layer, nodes_, kHour), ElementsAre("0 wipe 3", "10 restart 3", "10 wipe 3"));
    nodes_.down.clear();
  }
}

TEST_F(Kill, ARandomChoiceIsDrawnAnewAtEachOpening) {
  FaultLayer layer = layer_of(kill("{ count = 3 }", "every = \"10us\"\nrestart_after = \"5us\""));
  std::set<std::set<NodeId>> choices;
  for (Tick at = 0; at < 100; at += 10) {
    acts(layer, nodes_, at);
    EXPECT_THAT(nodes_.down, SizeIs(3));
    choices.insert(nodes_.down);
    acts(layer, nodes_, at + 5);
    EXPECT_THAT(nodes_.down, IsEmpty());
  }
  EXPECT_GE(choices.size(), 9U);
}

TEST_F(Kill, HitsOnlyIfNodesAreDownWhileAVersionIsUnsettled) {
  FaultLayer layer = layer_of(kill("[3, 4]"));
  acts(layer, nodes_, 0, false);
  EXPECT_EQ(layer.hits(0)[0].eligible, 2U);
  EXPECT_EQ(layer.hits(0)[0].hit, 0U);
  layer.count_pending_hits();
  EXPECT_EQ(layer.hits(0)[0].hit, 2U) << "the nodes are still down";
}

// The first node went down while a version was unsettled, the second one between two versions.
TEST_F(Kill, HitsEachNodeOnce) {
  FaultLayer layer = layer_of(kill("3") + kill("4", "at = \"10us\"", "second") +
                              kill("{ count = 1 }", "every = \"1us\"\nlimit = 2", "both"));
  layer.act(0, nodes_, true);
  layer.act(10, nodes_, false);
  layer.count_pending_hits();
  layer.count_pending_hits();
  for (const metrics::FaultHits& evidence : layer.hits(kHour))
    EXPECT_EQ(evidence.hit, evidence.eligible) << evidence.name;
}

TEST_F(Kill, LeavesANodeDownThatSomebodyElseKilledLater) {
  FaultLayer layer = layer_of(kill("3", "restart_after = \"20us\""));
  EXPECT_THAT(acts(layer, nodes_, 10), ElementsAre("0 wipe 3"));
  nodes_.restart(3);
  nodes_.kill(3, false);
  nodes_.done.clear();
  EXPECT_THAT(acts(layer, nodes_, kHour), IsEmpty());
  EXPECT_FALSE(nodes_.is_up(3));
}

TEST_F(Kill, TakesDownNoMoreNodesThanItsLimit) {
  FaultLayer layer = layer_of(kill("[3, 4]", "every = \"1ms\"\nrestart_after = \"100us\"\nlimit = 3"));
  EXPECT_THAT(acts(layer, nodes_, kHour), ElementsAre("0 wipe 3", "0 wipe 4", "100 restart 3",
                                                      "100 restart 4", "1000 wipe 3", "1100 restart 3"));
  EXPECT_EQ(layer.hits(kHour)[0].hit, 3U);
  EXPECT_EQ(layer.next_action(), kNever);
  EXPECT_FALSE(layer.may_kill());
}

TEST_F(Kill, TellsWhenItActed) {
  FaultLayer layer = layer_of(kill("[3, 4]", "at = \"5us\"\nevery = \"1ms\"\nrestart_after = \"1500us\""));
  acts(layer, nodes_, 2'500, false);
  EXPECT_THAT(layer.hits(kHour)[0].times, ElementsAre(5, 2'005)) << "a node that is down is not killed again";
  EXPECT_EQ(layer.hits(kHour)[0].instants, 2U);
}

TEST_F(Kill, TellsOfNoMoreThanAThousandInstantsButCountsThem) {
  FaultLayer layer = layer_of(kill("3", "every = \"1ms\"\nrestart_after = \"0s\""));
  acts(layer, nodes_, 1'499 * kMillisecond);
  const metrics::FaultHits evidence = layer.hits(kHour)[0];
  EXPECT_EQ(evidence.instants, 1'500U);
  EXPECT_THAT(evidence.times, SizeIs(1'000));
  EXPECT_EQ(evidence.times.back(), 999 * kMillisecond);
}

TEST_F(Kill, MayKillAsLongAsItIsToOpenAgain) {
  FaultLayer once = layer_of(kill("3"));
  EXPECT_TRUE(once.may_kill());
  acts(once, nodes_, 0);
  EXPECT_FALSE(once.may_kill());
  EXPECT_TRUE(layer_of(kill("3", "every = \"1s\"")).may_kill());
}

TEST_F(Kill, TiesVersionsOnlyIfItDrawsAmongNodesThatDiffer) {
  EXPECT_FALSE(layer_of(kill("[3, 4]")).hits(0)[0].shared);
  EXPECT_FALSE(layer_of(kill("{ share = \"10%\" }")).hits(0)[0].shared);
  EXPECT_TRUE(layer_of(kill("{ share = \"10%\" }") + kill("3", "", "other")).hits(0)[0].shared);
}

}  // namespace
}  // namespace hearsay::faults
