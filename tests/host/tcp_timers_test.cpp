// Single packets and timers of TCP. A link takes 1 ms, so the first retransmission timeout is 202 ms.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cerrno>
#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/host/machines.hpp"

namespace hearsay::host {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

constexpr std::size_t kFull = 1'448;

class TcpPackets : public ::testing::Test {
 protected:
  void SetUp() override {
    door->bind(net::Address::v4({127, 0, 1, 2}, 80));
    door->listen(5);
    machines.passes = [this](const net::Packet& packet) {
      const Tick at = machines.now() - since;
      if (packet.to != door->local()) {
        if (packet.bytes.empty()) acknowledgements.push_back(at);
        return passes_back(packet);
      }
      if (packet.bytes.empty()) return true;
      sent.emplace_back(at, packet.bytes.size());
      return !lost.contains(sent.size() - 1);
    };
    open();
  }

  void open(Duration handshake = 10 * kMillisecond) {
    client = machines[0].open(net::Protocol::tcp);
    client->connect(door->local());
    pass(handshake);
    server = door->accept();
    ASSERT_TRUE(server);
    watch();
  }

  /// Times count from now on.
  void watch() {
    since = machines.now();
    sent.clear();
    acknowledgements.clear();
  }

  /// The server answers at once, so it delays its acknowledgements from then on.
  void converse() {
    client->send("?");
    pass(2 * kMillisecond);
    server->receive(9);
    server->send("!");
    pass(10 * kMillisecond);
    watch();
  }

  void pass(Duration span) { machines.run(machines.now() + span); }

  Machines machines{2};
  std::shared_ptr<net::Socket> door = machines[1].open(net::Protocol::tcp);
  std::shared_ptr<net::Socket> client;
  std::shared_ptr<net::Socket> server;
  Tick since = 0;
  std::vector<std::pair<Tick, std::size_t>> sent;  // when the client sends how many bytes
  std::set<std::size_t> lost;                      // by their place in `sent`
  std::vector<Tick> acknowledgements;              // when the server sends a packet without bytes
  std::function<bool(const net::Packet&)> passes_back = [](const net::Packet&) { return true; };
};

// ---- Sending.

TEST_F(TcpPackets, OfShortWritesWaitForTheFirstAcknowledgement) {
  for (int i = 0; i < 5; ++i) client->send("ab");
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, 2), Pair(2'000, 8)));
}

TEST_F(TcpPackets, LeaveAtOnceWithNoDelay) {
  client->send("ab");
  client->send("cd");
  client->set({.tcp = {.has_no_delay = true}});
  client->flush();
  client->send("e");
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, 2), Pair(0, 2), Pair(0, 1)));
}

TEST_F(TcpPackets, OfOneLongWriteLeaveAtOnce) {
  client->send(std::string(kFull + 5, 'x'));
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, kFull), Pair(0, 5)));
}

TEST_F(TcpPackets, ThatWaitLeaveWithTheFin) {
  for (int i = 0; i < 5; ++i) client->send("ab");
  client.reset();
  pass(kMillisecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, 2), Pair(0, 8)));
  EXPECT_EQ(server->receive(99).size, 10);
  EXPECT_EQ(server->receive(99).error, 0);
}

TEST_F(TcpPackets, WaitForTheCorkOrForOneTimeout) {
  client->set({.tcp = {.is_corked = true}});
  client->send("ab");
  client->send("cd");
  pass(kSecond);
  client->send("e");
  pass(50 * kMillisecond);
  client->set({});
  client->flush();
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(202'000, 4), Pair(1'050'000, 1)));
}

TEST_F(TcpPackets, WaitIfMoreIsAnnounced) {
  client->send("head", {}, true);
  pass(10 * kMillisecond);
  client->send("body");
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(10'000, 8)));
}

TEST_F(TcpPackets, LeaveInSpiteOfTheCorkIfTheBufferIsFull) {
  client->set({.tcp = {.send_buffer = 100, .is_corked = true}});
  EXPECT_EQ(client->send(std::string(150, 'x')), 100);
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, 100)));
}

TEST_F(TcpPackets, LeaveWithEachFlushAndNotWithAnEmptyWrite) {
  client->send("ab", {}, true);
  client->send("");
  pass(10 * kMillisecond);
  client->flush();
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(10'000, 2)));
}

TEST_F(TcpPackets, WaitForRoomOnlyUntilTheUserTimeout) {
  client->set({.tcp = {.user_timeout = 4 * kSecond}});
  for (int i = 0; i < 200; ++i) {
    client->send(std::string(50'000, 'x'));
    pass(3 * kMillisecond);
  }
  pass(3 * kSecond);
  EXPECT_EQ(client->take_error(), 0);
  pass(1'100 * kMillisecond);
  EXPECT_EQ(client->take_error(), ETIMEDOUT);
}

// ---- Acknowledging.

TEST_F(TcpPackets, AreAcknowledgedLateInAConversation) {
  converse();
  client->send("ab");
  client->send("cd");
  pass(kSecond);
  EXPECT_THAT(acknowledgements, ElementsAre(41'000, 43'000));
  EXPECT_THAT(sent, ElementsAre(Pair(0, 2), Pair(42'000, 2)));
}

TEST_F(TcpPackets, AreAcknowledgedByAnAnswer) {
  converse();
  client->send("?");
  pass(5 * kMillisecond);
  server->send("!");
  pass(kSecond);
  EXPECT_THAT(acknowledgements, IsEmpty());
}

TEST_F(TcpPackets, AreAcknowledgedAtOnceWithQuickAck) {
  converse();
  server->set_quick_acknowledgements(true);
  client->send("ab");
  pass(kSecond);
  EXPECT_THAT(acknowledgements, ElementsAre(1'000));
}

TEST_F(TcpPackets, AreAcknowledgedInPairsIfTheyAreFull) {
  converse();
  client->send(std::string(4 * kFull, 'x'));
  pass(kSecond);
  EXPECT_THAT(acknowledgements, ElementsAre(1'000, 1'000));
}

TEST_F(TcpPackets, OfHearsaysOwnClientsNeverWait) {
  const auto own = machines[1].open(net::Protocol::tcp, false, true);
  own->connect(door->local());
  const auto accepted = door->accept();
  for (int round = 0; round < 20; ++round)
    for (const auto& [from, to] : {std::pair(own, accepted), {accepted, own}}) {
      from->send("ab");
      from->send("cd");
      EXPECT_EQ(to->receive(9).bytes, "abcd");
    }
}

// ---- Recovery.

TEST_F(TcpPackets, AreResentSoonAfterALaterOneHasArrived) {
  lost = {0};
  client->send(std::string(2 * kFull, 'x'));
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, kFull), Pair(0, kFull), Pair(4'500, kFull)));
  EXPECT_EQ(server->unread(), 2 * kFull);
}

TEST_F(TcpPackets, AtTheTailAreProbedAfterTwoRoundTrips) {
  lost = {0, 1};
  client->send(std::string(kFull + 7, 'x'));
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, kFull), Pair(0, 7), Pair(6'000, 7), Pair(8'000, kFull)));
  EXPECT_EQ(server->unread(), kFull + 7);
}

TEST_F(TcpPackets, AreJoinedAfterATimeout) {
  lost = {0, 1, 2, 3};
  client->set({.tcp = {.has_no_delay = true}});
  for (const char* part : {"a", "b", "c"}) client->send(part);
  pass(kSecond);
  EXPECT_THAT(sent, ElementsAre(Pair(0, 1), Pair(0, 1), Pair(0, 1), Pair(6'000, 1), Pair(208'000, 3)));
  EXPECT_EQ(server->receive(9).bytes, "abc");
}

TEST_F(TcpPackets, ThatOverlapGiveEachByteOnce) {
  lost = {1, 2};
  passes_back = [this](const net::Packet&) { return sent.size() > 3; };
  client->set({.tcp = {.has_no_delay = true}});
  for (const char* part : {"a", "b"}) client->send(part);
  pass(kSecond);
  EXPECT_EQ(sent.back().second, 2);
  EXPECT_EQ(server->receive(9).bytes, "ab");
}

TEST_F(TcpPackets, TimeTheHandshakeByTheFirstSynThatArrived) {
  passes_back = [is_first = true](const net::Packet& packet) mutable {
    return !packet.syn || !std::exchange(is_first, false);
  };
  open(2 * kSecond);
  EXPECT_EQ(client->tcp()->round_trip() / kSecond, 1);
}

TEST_F(TcpPackets, WaitLongerIfAnEarlierConnectionWasSlow) {
  passes_back = [is_first = true](const net::Packet& packet) mutable {
    return !packet.syn || !std::exchange(is_first, false);
  };
  open(2 * kSecond);
  client.reset();
  server.reset();
  pass(10 * kMillisecond);
  open();
  lost = {0, 1};
  client->send("x");
  pass(kMinute);
  ASSERT_EQ(sent.size(), 3);
  EXPECT_EQ(sent[1].first, 204'000);
  EXPECT_EQ((sent[2].first - sent[1].first) / kSecond, 2);
}

}  // namespace
}  // namespace hearsay::host
