// Recovery: from when the faults healed until all nodes that are up hold the versions that faults may have
// delayed.

#include "metrics/recovery.hpp"

#include <gtest/gtest.h>

#include "metrics/commit_counter.hpp"

namespace hearsay::metrics {
namespace {

/// Three nodes; version 1 is published at 0, version 2 at 100.
CommitCounter asked(RequiredNodes required = RequiredNodes::every_node, Tick begin = 0) {
  CommitCounter ledger(3, required, 1000);
  ledger.measure_recovery(begin);
  ledger.open(1, 0);
  ledger.open(2, 100);
  return ledger;
}

std::optional<Recovery> recovery_of(CommitCounter& ledger) {
  Outcome outcome;
  ledger.close(5000, false, outcome);
  return outcome.recovery;
}

Duration longest(CommitCounter& ledger) { return recovery_of(ledger).value().longest; }

void all_learn(CommitCounter& ledger, VersionIndex slot, Tick at) {
  for (NodeId node = 0; node < 3; ++node) ledger.record_delivery(slot, node, at);
}

TEST(Recovery, IsMeasuredOnlyWhereItIsAsked) {
  CommitCounter ledger(3, RequiredNodes::every_node, 1000);
  ledger.open(1, 0);
  EXPECT_FALSE(recovery_of(ledger));
}

TEST(Recovery, LastsFromTheHealingToTheLastLearning) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  ledger.record_delivery(1, 0, 150);
  ledger.record_healing(200);
  ledger.record_delivery(1, 1, 230);
  ledger.record_delivery(1, 2, 270);
  EXPECT_EQ(longest(ledger), 70);
}

TEST(Recovery, IsOverAtOnceWhereNothingIsLacking) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  all_learn(ledger, 1, 150);
  ledger.record_healing(200);
  EXPECT_EQ(longest(ledger), 0);
}

TEST(Recovery, NeverCameWhereANodeLacksAVersionToTheEnd) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  ledger.record_healing(200);
  ledger.record_delivery(1, 0, 300);
  EXPECT_EQ(longest(ledger), kNever);
}

// Only node 0 holds version 1. That was so before the faults began, so they have no part in it.
TEST(Recovery, WhatWasLostBeforeTheFaultsBeganDoesNotCount) {
  CommitCounter ledger = asked(RequiredNodes::every_node, 60);
  ledger.record_delivery(0, 0, 10);
  ledger.settle(0, 50);
  all_learn(ledger, 1, 150);
  ledger.record_healing(200);
  EXPECT_EQ(longest(ledger), 0);
}

TEST(Recovery, WhatWasOverCountsIfAFaultWipedANodeThatHeldIt) {
  CommitCounter ledger = asked(RequiredNodes::every_node, 60);
  all_learn(ledger, 0, 50);
  ledger.settle(0, 50);
  all_learn(ledger, 1, 150);
  ledger.record_down(2);
  ledger.record_wipe(2);
  ledger.record_up(2);
  ledger.record_delivery(1, 2, 190);
  ledger.record_healing(200);
  ledger.record_delivery(0, 2, 240);
  EXPECT_EQ(longest(ledger), 40);
}

TEST(Recovery, BeginsAnewIfANodeDropsAVersionAfterTheHealing) {
  CommitCounter ledger = asked(RequiredNodes::every_node, 60);
  all_learn(ledger, 0, 50);
  ledger.settle(0, 50);
  all_learn(ledger, 1, 150);
  ledger.exclude_from_recovery(1);
  ledger.record_healing(200);
  for (const VersionIndex slot : {0U, 1U}) ledger.record_forgetting(slot, 2);
  EXPECT_EQ(longest(ledger), kNever);
  ledger.record_delivery(0, 2, 240);
  EXPECT_EQ(longest(ledger), 40);
}

TEST(Recovery, WhatIsPublishedLaterDoesNotCount) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  all_learn(ledger, 1, 150);
  ledger.open(3, 200);
  ledger.record_healing(199);
  ledger.open(4, 300);
  all_learn(ledger, 2, 250);
  EXPECT_EQ(longest(ledger), 51) << "version 4 is not waited for";
}

TEST(Recovery, AsksNothingOfNodesThatAreDown) {
  CommitCounter ledger = asked();
  ledger.record_down(2);
  for (VersionIndex slot = 0; slot < 2; ++slot)
    for (NodeId node = 0; node < 2; ++node) ledger.record_delivery(slot, node, 160);
  ledger.record_healing(200);
  EXPECT_EQ(longest(ledger), 0);
}

// The ledger learns all changes of an instant before it checks that instant.
TEST(Recovery, ANodeThatComesUpAtTheHealingCounts) {
  CommitCounter ledger = asked();
  ledger.record_down(2);
  for (VersionIndex slot = 0; slot < 2; ++slot)
    for (NodeId node = 0; node < 2; ++node) ledger.record_delivery(slot, node, 160);
  ledger.record_up(2);
  ledger.commit_due(200);
  ledger.record_healing(200);
  ledger.record_delivery(0, 2, 240);
  ledger.record_delivery(1, 2, 260);
  EXPECT_EQ(longest(ledger), 60);
}

TEST(Recovery, GoesOnThroughLaterDeathsAndWipes) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  ledger.record_delivery(1, 0, 150);
  ledger.record_delivery(1, 1, 150);
  ledger.record_healing(200);
  // Node 0 dies and comes back empty: it lacks both versions, and node 2 still one.
  ledger.record_down(0);
  ledger.record_wipe(0);
  ledger.commit_due(210);
  ledger.record_up(0);
  ledger.commit_due(220);
  ledger.record_delivery(1, 2, 230);
  ledger.record_delivery(0, 0, 240);
  ledger.record_delivery(1, 0, 250);
  EXPECT_EQ(longest(ledger), 50);
}

TEST(Recovery, TheDeathOfTheLastNodeThatLacksAVersionEndsIt) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  ledger.record_delivery(1, 0, 150);
  ledger.record_delivery(1, 1, 150);
  ledger.record_healing(200);
  ledger.record_down(2);
  ledger.commit_due(280);
  EXPECT_EQ(longest(ledger), 80);
}

TEST(Recovery, NeedsANodeThatIsUp) {
  CommitCounter ledger = asked();
  for (NodeId node = 0; node < 3; ++node) ledger.record_down(node);
  ledger.commit_due(10);
  ledger.record_healing(200);
  EXPECT_EQ(longest(ledger), kNever);
}

TEST(Recovery, IsFinal) {
  CommitCounter ledger = asked();
  all_learn(ledger, 0, 50);
  all_learn(ledger, 1, 150);
  ledger.record_healing(200);
  ledger.record_down(0);
  ledger.record_wipe(0);
  ledger.record_up(0);
  ledger.commit_due(310);
  EXPECT_EQ(longest(ledger), 0);
}

// The memory of a settled version is released, unless the version still counts for recovery.
TEST(Recovery, KnowsWhoHoldsVersionsThatSettledBefore) {
  CommitCounter ledger = asked();
  ledger.record_delivery(0, 0, 50);
  ledger.settle(0, 60);
  ledger.release(0, true);
  all_learn(ledger, 1, 150);
  ledger.record_healing(200);
  EXPECT_EQ(longest(ledger), kNever);
}

TEST(Recovery, ARunThatEndsBeforeTheHealingShowsNothing) {
  CommitCounter ledger = asked();
  EXPECT_EQ(recovery_of(ledger).value().unhealed, 1U);
}

TEST(Recovery, OfMergedRunsTheWorstCounts) {
  const auto run = [](Duration longest, std::uint32_t unhealed) {
    Outcome outcome;
    outcome.recovery = Recovery{longest, unhealed};
    return outcome;
  };
  Outcome merged = run(5, 0);
  merge(merged, run(0, 1));
  merge(merged, run(7, 0));
  EXPECT_EQ(merged.recovery->longest, 7);
  EXPECT_EQ(merged.recovery->unhealed, 1U);
  merge(merged, run(kNever, 0));
  EXPECT_EQ(merged.recovery->longest, kNever);
}

}  // namespace
}  // namespace hearsay::metrics
