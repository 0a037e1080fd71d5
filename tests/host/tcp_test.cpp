// TCP between two machines, without any process.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "tests/host/machines.hpp"

namespace hearsay::host {
namespace {

using ::testing::ElementsAre;

class TwoMachines : public ::testing::Test {
 protected:
  void SetUp() override {
    door->bind(net::Address::v4({127, 0, 1, 2}, 80));
    door->listen(5);
  }

  void open() {
    client->connect(door->local());
    pass(10 * kMillisecond);
    server = door->accept();
    ASSERT_TRUE(server);
  }

  void pass(Duration span) { machines.run(machines.now() + span); }

  /// From now on no packet arrives. `tries` gets when the client sends one, in milliseconds from now.
  void cut() {
    machines.passes = [this, since = machines.now()](const net::Packet& packet) {
      if (packet.to == door->local()) tries.push_back((machines.now() - since) / kMillisecond);
      return false;
    };
  }
  void heal() {
    machines.passes = [](const net::Packet&) { return true; };
  }

  Machines machines{2};
  std::shared_ptr<net::Socket> door = machines[1].open(net::Protocol::tcp);
  std::shared_ptr<net::Socket> client = machines[0].open(net::Protocol::tcp);
  std::shared_ptr<net::Socket> server;
  std::vector<Tick> tries;
};

TEST_F(TwoMachines, SendASynElevenTimesAndGiveUpAfter131Seconds) {
  cut();
  client->connect(door->local());
  machines.run();
  EXPECT_THAT(tries,
              ElementsAre(0, 1'000, 2'000, 3'000, 4'000, 5'000, 7'000, 11'000, 19'000, 35'000, 67'000));
  EXPECT_EQ(machines.now(), 131 * kSecond);
  EXPECT_EQ(client->take_error(), ETIMEDOUT);
}

TEST_F(TwoMachines, SendBytesAgainEverLaterAndGiveUpAfterAQuarterOfAnHour) {
  open();
  cut();
  client->send("x");
  machines.run();
  ASSERT_EQ(tries.size(), 17);
  EXPECT_THAT(std::vector(tries.begin(), tries.begin() + 4),
              ElementsAre(0, 202, 404, 808));  // The first one is a probe.
  EXPECT_EQ(machines.now() / kSecond, 926);
  EXPECT_EQ(client->send("x"), -ETIMEDOUT);
}

TEST_F(TwoMachines, GoOnOnlyWithTheNextTryAfterAPartition) {
  open();
  cut();
  client->send("x");
  pass(30 * kSecond);
  heal();
  pass(21 * kSecond);
  EXPECT_EQ(server->unread(), 0);
  pass(kSecond);
  EXPECT_EQ(server->receive(9).bytes, "x");
}

TEST_F(TwoMachines, DeliverOnceIfOnlyAcknowledgementsGetLost) {
  open();
  int copies = 0;
  machines.passes = [&](const net::Packet& packet) { return !packet.bytes.empty() && ++copies > 0; };
  client->send("once");
  pass(kSecond);
  EXPECT_EQ(copies, 4);
  EXPECT_EQ(server->receive(99).bytes, "once");
}

TEST_F(TwoMachines, NoticeADeadPeerByKeepalive) {
  client->set({.tcp = {.keeps_alive = true, .idle = 15 * kSecond, .interval = 15 * kSecond}});
  open();
  pass(kHour);
  EXPECT_EQ(client->events() & POLLERR, 0);
  cut();
  machines.run();
  EXPECT_EQ(tries.size(), 10);  // nine probes, and a reset
  EXPECT_EQ(client->take_error(), ETIMEDOUT);
}

TEST_F(TwoMachines, GoOnIfTheWordGetsLostThatThereIsRoomAgain) {
  open();
  for (int i = 0; i < 9; ++i, pass(kSecond)) client->send(std::string(1'000'000, 'x'));
  EXPECT_EQ(client->send("x"), -EAGAIN);
  cut();
  EXPECT_EQ(server->receive(1'000'000).size, 82'375);
  pass(kSecond);
  heal();
  pass(kMinute);
  EXPECT_GE(server->unread(), 82'375);
}

TEST_F(TwoMachines, AcknowledgeBytesThatVanishedAndPassTheEndOn) {
  open();
  machines.passes = [](net::Packet& packet) {
    packet.vanished = static_cast<std::uint32_t>(std::exchange(packet.bytes, {}).size());
    return true;
  };
  client->send("request");
  pass(kSecond);
  EXPECT_EQ(client->unacknowledged(), 0);
  EXPECT_EQ(server->receive(9).error, -EAGAIN);
  client.reset();
  pass(kSecond);
  EXPECT_EQ(server->receive(9).error, 0);
}

TEST_F(TwoMachines, CarryAStreamWholeWhateverGetsLostAndThenForgetIt) {
  door->set({.tcp = {.receive_buffer = 1'000'000}});
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    std::minstd_rand random(seed);
    client = machines[0].open(net::Protocol::tcp);
    heal();
    open();
    machines.passes = [&](const net::Packet&) { return random() % 100 >= seed % 4 * 8; };
    std::string sent;
    for (int writes = 0; writes < 20; ++writes, pass(static_cast<Duration>(random() % 50'000))) {
      const std::string bytes(1 + random() % 9'000, static_cast<char>('a' + writes));
      std::string_view rest = bytes;
      for (int waits = 0; waits < 1'000 && !rest.empty(); ++waits) {
        rest.remove_prefix(static_cast<std::size_t>(std::max<std::int64_t>(client->send(rest), 0)));
        if (!rest.empty()) pass(kSecond);
      }
      ASSERT_TRUE(rest.empty());
      sent += bytes;
    }
    client->shutdown(false, true);
    machines.run();
    EXPECT_TRUE(server->receive(sent.size() + 1).bytes == sent) << "seed " << seed;
    EXPECT_EQ(server->receive(1).error, 0) << "seed " << seed;
    client.reset();
    server.reset();
    machines.run();
    EXPECT_EQ(machines[0].next(), kNever);
  }
}

TEST_F(TwoMachines, HaveALocalhostEach) {
  const auto local = machines[1].open(net::Protocol::tcp);
  local->bind(net::Address::localhost(81));
  local->listen(5);
  for (const net::Address& address : {local->local(), net::Address::v4({127, 0, 1, 2}, 81)}) {
    client = machines[0].open(net::Protocol::tcp);
    client->connect(address);
    machines.run();
    EXPECT_EQ(client->take_error(), ECONNREFUSED);
  }
  EXPECT_EQ(machines[1].listener_at(81), local->local());
  EXPECT_THAT(machines[1].ports(net::Protocol::tcp), ElementsAre(80, 81));
  EXPECT_EQ(machines[0].open(net::Protocol::udp)->bind(door->local()), -EADDRNOTAVAIL);
}

TEST_F(TwoMachines, LimitTheirSockets) {
  std::vector<std::shared_ptr<net::Socket>> sockets = {client};
  while (sockets.back()) sockets.push_back(machines[0].open(net::Protocol::udp));
  EXPECT_EQ(sockets.size(), net::Stack::kMaxSockets + 1);
  sockets.clear();
  EXPECT_TRUE(machines[0].open(net::Protocol::udp));
}

}  // namespace
}  // namespace hearsay::host
