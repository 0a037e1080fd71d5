// The commit counter.

#include "metrics/commit_counter.hpp"

#include <gtest/gtest.h>

#include "base/check.hpp"

namespace hearsay::metrics {
namespace {

constexpr Duration kDeadline = 1000;

std::size_t newly_committed(CommitCounter& ledger, Tick at) { return ledger.commit_due(at).size(); }

CommitCounter ledger_of(NodeId nodes, RequiredNodes required = RequiredNodes::every_node) {
  CommitCounter ledger(nodes, required, kDeadline);
  ledger.open(1, 0);
  return ledger;
}

VersionRecord record_of(CommitCounter& ledger, Tick at = 2 * kDeadline, bool interrupted = false) {
  Outcome outcome;
  ledger.close(at, interrupted, outcome);
  return outcome.versions.at(0);
}

TEST(Ledger, CommitsWithTheLastNode) {
  CommitCounter ledger = ledger_of(3);
  EXPECT_FALSE(ledger.record_delivery(0, 2, 10));
  EXPECT_FALSE(ledger.record_delivery(0, 0, 20));
  EXPECT_FALSE(ledger.is_committed(0));
  EXPECT_TRUE(ledger.record_delivery(0, 1, 30));
  EXPECT_TRUE(ledger.is_committed(0));
  EXPECT_EQ(ledger.holders(0), 3U);
  EXPECT_EQ(ledger.commits(), 1U);
  const VersionRecord record = record_of(ledger);
  EXPECT_EQ(record.end, VersionEnd::committed);
  EXPECT_EQ(record.latency(), 30);
  EXPECT_EQ(record.deliveries, 3U);
  EXPECT_EQ(record.last_learned, 30);
  EXPECT_EQ(record.holding, 3U);
}

TEST(Ledger, CountsVersionsApart) {
  CommitCounter ledger = ledger_of(2);
  EXPECT_EQ(ledger.open(7, 500), 1U);
  ledger.record_delivery(0, 0, 10);
  ledger.record_delivery(1, 1, 510);
  EXPECT_FALSE(ledger.is_committed(0));
  EXPECT_TRUE(ledger.record_delivery(1, 0, 520));
  EXPECT_FALSE(ledger.is_committed(0));
  EXPECT_EQ(ledger.version(1), 7);
  EXPECT_EQ(ledger.deadline(1), 1500);
}

TEST(Ledger, AtTheDeadlineStillCountsAndAfterItNoMore) {
  CommitCounter in_time = ledger_of(1);
  EXPECT_TRUE(in_time.record_delivery(0, 0, kDeadline));
  EXPECT_EQ(record_of(in_time).end, VersionEnd::committed);
  CommitCounter late = ledger_of(1);
  EXPECT_FALSE(late.record_delivery(0, 0, kDeadline + 1));
  EXPECT_EQ(record_of(late).end, VersionEnd::lost);
}

TEST(Ledger, OfAllADeadNodeMustHoldItToo) {
  CommitCounter ledger = ledger_of(2);
  ledger.record_delivery(0, 0, 10);
  ledger.record_down(1);
  EXPECT_EQ(newly_committed(ledger, 20), 0U);
  ledger.record_up(1);
  EXPECT_TRUE(ledger.record_delivery(0, 1, 30));
}

TEST(Ledger, OfAllADeadNodeThatKeptItHoldsIt) {
  CommitCounter ledger = ledger_of(2);
  ledger.record_delivery(0, 0, 10);
  ledger.record_down(0);
  EXPECT_TRUE(ledger.record_delivery(0, 1, 20));
}

TEST(Ledger, OfTheLivingTheDeathOfTheLastThatLacksItCommits) {
  CommitCounter ledger = ledger_of(3, RequiredNodes::nodes_up);
  ledger.record_delivery(0, 0, 10);
  ledger.record_delivery(0, 1, 20);
  ledger.record_down(2);
  EXPECT_FALSE(ledger.is_committed(0));
  EXPECT_EQ(newly_committed(ledger, 30), 1U);
  EXPECT_EQ(newly_committed(ledger, 30), 0U);
  EXPECT_EQ(record_of(ledger).latency(), 30);
}

TEST(Ledger, OfTheLivingADeathAtTheDeadlineStillCountsAndAfterItNoMore) {
  for (const bool late : {false, true}) {
    CommitCounter ledger = ledger_of(2, RequiredNodes::nodes_up);
    ledger.record_delivery(0, 0, 10);
    ledger.record_down(1);
    EXPECT_EQ(newly_committed(ledger, kDeadline + (late ? 1 : 0)), late ? 0U : 1U);
  }
}

TEST(Ledger, OfTheLivingThereMustBeOne) {
  CommitCounter ledger = ledger_of(1, RequiredNodes::nodes_up);
  ledger.record_down(0);
  EXPECT_EQ(newly_committed(ledger, 10), 0U);
  ledger.record_up(0);
  EXPECT_EQ(newly_committed(ledger, 20), 0U);
  EXPECT_TRUE(ledger.record_delivery(0, 0, 30));
}

TEST(Ledger, OfTheLivingOneThatComesBackEmptyMustBeTold) {
  CommitCounter ledger = ledger_of(2, RequiredNodes::nodes_up);
  ledger.record_down(1);
  ledger.record_wipe(1);
  ledger.commit_due(5);
  ledger.record_up(1);
  EXPECT_FALSE(ledger.record_delivery(0, 0, 10));
  EXPECT_TRUE(ledger.record_delivery(0, 1, 20));
}

// The changes of one instant count together. Node 1, which lacks the version, goes down, but node 2, which
// also lacks it, comes up.
TEST(Ledger, ChangesOfOneInstantCountTogether) {
  CommitCounter ledger = ledger_of(3, RequiredNodes::nodes_up);
  ledger.record_down(2);
  ledger.commit_due(5);
  ledger.record_delivery(0, 0, 10);
  ledger.record_down(1);
  ledger.record_up(2);
  EXPECT_EQ(newly_committed(ledger, 20), 0U);
}

TEST(Ledger, ACommitIsFinal) {
  CommitCounter ledger = ledger_of(2);
  ledger.record_delivery(0, 0, 10);
  ledger.record_delivery(0, 1, 20);
  ledger.record_down(1);
  ledger.record_wipe(1);
  ledger.commit_due(30);
  ledger.record_up(1);
  EXPECT_FALSE(ledger.record_delivery(0, 1, 40));
  const VersionRecord record = record_of(ledger);
  EXPECT_EQ(record.latency(), 20);
  EXPECT_EQ(record.deliveries, 3U);
}

TEST(Ledger, ANodeThatIsWipedAndToldAgainCountsOnce) {
  CommitCounter ledger = ledger_of(2);
  ledger.record_delivery(0, 0, 10);
  ledger.record_wipe(0);
  EXPECT_EQ(ledger.holders(0), 0U);
  EXPECT_FALSE(ledger.record_delivery(0, 0, 20));
  EXPECT_EQ(ledger.holders(0), 1U);
  EXPECT_TRUE(ledger.record_delivery(0, 1, 30));
}

TEST(Ledger, HoldersAreThoseOfTheSettlingAndCoverageIsThatOfTheEnd) {
  CommitCounter ledger = ledger_of(4, RequiredNodes::nodes_up);
  ledger.record_delivery(0, 0, 10);
  ledger.record_delivery(0, 1, 20);
  ledger.record_down(1);
  ledger.settle(0, 0);
  ledger.record_down(0);
  const VersionRecord record = record_of(ledger);
  EXPECT_EQ(record.required, 3U);
  EXPECT_EQ(record.holding, 1U);
  EXPECT_EQ(record.coverage, 0);
}

TEST(Ledger, WhatNeverEnteredHasNoLearning) {
  CommitCounter ledger = ledger_of(4);
  const VersionRecord record = record_of(ledger);
  EXPECT_TRUE(record.never_entered());
  EXPECT_EQ(record.last_learned, kNever);
  EXPECT_EQ(record.committed, kNever);
}

TEST(Ledger, WhatSettledAsLostStaysLost) {
  CommitCounter ledger = ledger_of(1, RequiredNodes::nodes_up);
  ledger.settle(0, 0);
  EXPECT_FALSE(ledger.record_delivery(0, 0, 10));
  EXPECT_EQ(newly_committed(ledger, 10), 0U);
  EXPECT_EQ(record_of(ledger).end, VersionEnd::lost);
}

TEST(Ledger, IsSettledWhenAllThatWasOpenedIs) {
  CommitCounter ledger(1, RequiredNodes::every_node, kDeadline);
  EXPECT_TRUE(ledger.are_all_settled());
  ledger.open(1, 0);
  ledger.open(2, 0);
  ledger.settle(1, 0);
  EXPECT_FALSE(ledger.are_all_settled());
  EXPECT_FALSE(ledger.is_settled(0));
  EXPECT_TRUE(ledger.is_settled(1));
  ledger.settle(0, 0);
  EXPECT_TRUE(ledger.are_all_settled());
  EXPECT_THROW(ledger.settle(0, 0), Bug);
}

TEST(Ledger, AnInterruptionLeavesOpenWhatMayStillCommit) {
  CommitCounter ledger(1, RequiredNodes::every_node, kDeadline);
  for (const Tick published : {0, 1, 2, 3}) ledger.open(published + 1, published);
  ledger.record_delivery(0, 0, 10);
  ledger.record_delivery(2, 0, 10);
  Outcome outcome;
  ledger.close(kDeadline + 1, true, outcome);
  EXPECT_EQ(outcome.versions[0].end, VersionEnd::committed);
  EXPECT_EQ(outcome.versions[1].end, VersionEnd::lost);
  EXPECT_EQ(outcome.versions[2].end, VersionEnd::committed);
  EXPECT_EQ(outcome.versions[2].committed, 10);
  EXPECT_EQ(outcome.versions[3].end, VersionEnd::open);
}

TEST(Ledger, NothingIsOpenAfterARunThatEnded) {
  CommitCounter ledger = ledger_of(1);
  EXPECT_EQ(record_of(ledger, 10, false).end, VersionEnd::lost);
}

TEST(Ledger, TheLearnedDigestIsWhoLearnedWhatInWhichLifeNotWhen) {
  const auto digest = [](Version version, NodeId node, Incarnation life, Tick at) {
    CommitCounter ledger(3, RequiredNodes::every_node, kDeadline);
    for (Incarnation lived = 0; lived < life; ++lived) ledger.record_wipe(node);
    ledger.record_delivery(ledger.open(version, 0), node, at);
    Outcome outcome;
    ledger.close(at, false, outcome);
    return to_string(outcome.learned_digest);
  };
  EXPECT_EQ(digest(1, 2, 0, 10), digest(1, 2, 0, 20));
  EXPECT_NE(digest(1, 2, 0, 10), digest(2, 2, 0, 10));
  EXPECT_NE(digest(1, 2, 0, 10), digest(Version{1} << 32 | 1, 2, 0, 10));
  EXPECT_NE(digest(1, 2, 0, 10), digest(1, 1, 0, 10));
  EXPECT_NE(digest(1, 2, 0, 10), digest(1, 2, 1, 10));
}

TEST(Ledger, ToldWhatCannotBeItSaysSo) {
  CommitCounter ledger = ledger_of(2);
  ledger.record_delivery(0, 0, 10);
  EXPECT_THROW(ledger.record_delivery(0, 0, 20), Bug);
  EXPECT_THROW(ledger.record_up(0), Bug);
  ledger.record_down(1);
  EXPECT_THROW(ledger.record_down(1), Bug);
  EXPECT_THROW(ledger.record_delivery(0, 1, 20), Bug);
}

}  // namespace
}  // namespace hearsay::metrics
