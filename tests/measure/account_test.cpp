// The ledger's account of messages.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/check.hpp"
#include "metrics/commit_counter.hpp"
#include "tests/support/batches.hpp"

namespace hearsay::metrics {
namespace {

constexpr FaultId kFirstFault = 1;
constexpr FaultId kThirdFault = 3;

/// One message of node 0, and its fate.
struct Sent {
  NodeId to;
  FaultId fate = kNoFault;
};

/// Sends messages that tell these versions.
void send_all(CommitCounter& ledger, const std::vector<Sent>& messages,
              const std::vector<VersionIndex>& told) {
  MessageBatch batch =
      testing::batch_of({{.from = 0}}, {.fanout = static_cast<std::uint32_t>(messages.size())});
  for (std::size_t i = 0; i < messages.size(); ++i) {
    batch.to()[i] = messages[i].to;
    batch.dropped_by()[i] = messages[i].fate;
  }
  ledger.record_sent(batch, told);
}

void send(CommitCounter& ledger, const std::vector<Sent>& messages, VersionIndex told = 0) {
  send_all(ledger, messages, {told});
}

void deliver(CommitCounter& ledger, VersionIndex told) { ledger.record_delivered({&told, 1}); }
void fail(CommitCounter& ledger, VersionIndex told, NodeId to) { ledger.record_failed({&told, 1}, to); }

CommitCounter account_of(NodeId nodes) {
  CommitCounter ledger(nodes, RequiredNodes::every_node, 1000);
  ledger.open(1, 0);
  return ledger;
}

Outcome outcome_of(CommitCounter& ledger) {
  Outcome outcome;
  ledger.close(2000, false, outcome);
  return outcome;
}

TEST(Account, EveryMessageIsSomewhere) {
  CommitCounter ledger = account_of(5);
  send(ledger, {{0}, {1}, {2}, {3, kFirstFault}, {4, kFirstFault}});
  EXPECT_EQ(ledger.messages().in_flight, 3U);
  deliver(ledger, 0);
  EXPECT_EQ(ledger.in_flight(0), 2U);
  fail(ledger, 0, 1);
  const MessageCounts messages = outcome_of(ledger).messages;
  EXPECT_EQ(messages.sent, 5U);
  EXPECT_EQ(messages.delivered, 1U);
  EXPECT_EQ(messages.failed, 1U);
  EXPECT_EQ(messages.dropped, 2U);
  EXPECT_EQ(messages.in_flight, 1U);
}

TEST(Account, IsKeptForEveryVersion) {
  CommitCounter ledger = account_of(3);
  ledger.open(2, 0);
  send(ledger, {{0}, {1}}, 0);
  send(ledger, {{0}, {1}, {2, kFirstFault}}, 1);
  EXPECT_EQ(ledger.in_flight(0), 2U);
  EXPECT_EQ(ledger.in_flight(1), 2U);
  deliver(ledger, 1);
  EXPECT_EQ(ledger.in_flight(1), 1U);
  EXPECT_EQ(ledger.in_flight(0), 2U);
  const Outcome outcome = outcome_of(ledger);
  EXPECT_EQ(outcome.versions[0].sent, 2U);
  EXPECT_EQ(outcome.versions[1].sent, 3U);
}

TEST(Account, AMessageComesToItsEndOnce) {
  CommitCounter ledger = account_of(2);
  send(ledger, {{0}, {1, kFirstFault}});
  deliver(ledger, 0);
  EXPECT_THROW(deliver(ledger, 0), Bug);
  EXPECT_THROW(fail(ledger, 0, 0), Bug);
}

TEST(Account, GoesOnAfterAVersionSettled) {
  CommitCounter ledger = account_of(2);
  ledger.settle(0, 0);
  send(ledger, {{0}, {1, kFirstFault}});
  const Outcome outcome = outcome_of(ledger);
  EXPECT_EQ(outcome.messages.sent, 2U);
  EXPECT_EQ(outcome.versions[0].sent, 2U);
  EXPECT_TRUE(outcome.versions[0].dropped.empty());
}

TEST(Account, AMessageMayTellSeveralVersionsOrNone) {
  CommitCounter ledger = account_of(3);
  ledger.open(2, 0);
  send_all(ledger, {{0}, {1, kFirstFault}}, {0, 1});
  send_all(ledger, {{2}}, {});
  EXPECT_EQ(ledger.messages().in_flight, 2U);
  EXPECT_EQ(ledger.in_flight(0), 1U);
  EXPECT_EQ(ledger.in_flight(1), 1U);
  ledger.record_delivered({});
  ledger.record_failed(std::vector<VersionIndex>{0, 1}, 0);
  const Outcome outcome = outcome_of(ledger);
  EXPECT_EQ(outcome.messages.sent, 3U);
  EXPECT_EQ(outcome.messages.in_flight, 0U);
  for (const VersionRecord& record : outcome.versions) {
    EXPECT_EQ(record.sent, 2U);
    EXPECT_EQ(record.dropped.at(0).messages, 1U);
    EXPECT_EQ(record.refused, 1U);
  }
}

TEST(Account, AMessageThatIsRejectedWasDelivered) {
  CommitCounter ledger = account_of(2);
  send(ledger, {{0}, {1}});
  ledger.record_rejected(std::vector<VersionIndex>{0}, 1);
  const MessageCounts messages = outcome_of(ledger).messages;
  EXPECT_EQ(messages.delivered, 1U);
  EXPECT_EQ(messages.rejected, 1U);
  EXPECT_EQ(messages.in_flight, 1U);
  EXPECT_EQ(outcome_of(ledger).versions[0].refused, 1U) << "it would have told node 1 the version";
}

TEST(Account, ForeignRequestsAreNoMessages) {
  CommitCounter ledger = account_of(2);
  ledger.record_external_request();
  ledger.record_external_request();
  const MessageCounts messages = outcome_of(ledger).messages;
  EXPECT_EQ(messages.foreign, 2U);
  EXPECT_EQ(messages.sent, 0U);
}

TEST(Account, ALostVersionNamesWhatKeptItFromTheNodesThatLackIt) {
  CommitCounter ledger = account_of(4);
  send(ledger, {{0}, {1, kFirstFault}, {2, kThirdFault}, {3, kThirdFault}});
  send(ledger, {{1}, {2, kThirdFault}, {3}, {0, kFirstFault}});
  deliver(ledger, 0);
  ledger.record_delivery(0, 0, 10);
  deliver(ledger, 0);
  ledger.record_delivery(0, 1, 20);
  fail(ledger, 0, 3);
  const VersionRecord record = outcome_of(ledger).versions[0];
  ASSERT_EQ(record.dropped.size(), 1U);
  EXPECT_EQ(record.dropped[0].fault, 2U);
  EXPECT_EQ(record.dropped[0].messages, 3U);
  EXPECT_EQ(record.refused, 1U);
}

TEST(Account, MessagesToNodesThatHoldItKeptItFromNobody) {
  CommitCounter ledger = account_of(2);
  send(ledger, {{0}});
  deliver(ledger, 0);
  ledger.record_delivery(0, 0, 10);
  send(ledger, {{0, kFirstFault}, {0}});
  fail(ledger, 0, 0);
  ledger.record_wipe(0);
  const VersionRecord record = outcome_of(ledger).versions[0];
  EXPECT_TRUE(record.dropped.empty());
  EXPECT_EQ(record.refused, 0U);
}

TEST(Account, OnlyALostVersionIsExplained) {
  CommitCounter ledger = account_of(1);
  send(ledger, {{0, kFirstFault}, {0}});
  ledger.record_delivery(0, 0, 10);
  ledger.record_wipe(0);
  CommitCounter open = account_of(1);
  send(open, {{0, kFirstFault}});
  EXPECT_TRUE(outcome_of(ledger).versions[0].dropped.empty());
  Outcome outcome;
  open.close(10, true, outcome);
  EXPECT_TRUE(outcome.versions[0].dropped.empty());
}

}  // namespace
}  // namespace hearsay::metrics
