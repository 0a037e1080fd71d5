// TCP on links that change, with a peer that does not read, and between fixed ports.

#include <gtest/gtest.h>

#include <cerrno>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/host/machines.hpp"

namespace hearsay::host {
namespace {

class PeersOnOnePort : public ::testing::Test {
 protected:
  /// Some programs connect from the port on which they listen.
  std::shared_ptr<net::Socket> socket_on(std::size_t machine) {
    std::shared_ptr<net::Socket> socket = machines[machine].open(net::Protocol::tcp);
    socket->set({.reuses_port = true});
    EXPECT_EQ(socket->bind(address(machine)), 0);
    return socket;
  }

  net::Address address(std::size_t machine) { return machines[0].address_book().address(machine, 80); }
  void pass(Duration span) { machines.run(machines.now() + span); }

  void open() {
    door->listen(5);
    client = socket_on(0);
    ASSERT_EQ(client->connect(address(1)), -EINPROGRESS);
    pass(10 * kMillisecond);
    server = door->accept();
    ASSERT_TRUE(server);
  }

  Machines machines{2};
  std::shared_ptr<net::Socket> door = socket_on(1);
  std::shared_ptr<net::Socket> client;
  std::shared_ptr<net::Socket> server;
};

TEST_F(PeersOnOnePort, LearnThatTheirLinkHasBecomeSlower) {
  ASSERT_NO_FATAL_FAILURE(open());
  std::vector<net::Packet> held;
  machines.passes = [&](const net::Packet& packet) {
    if (packet.to == address(1)) held.push_back(packet);
    return packet.to != address(1);
  };
  std::vector<std::size_t> transmissions;
  for (int i = 0; i < 4; ++i) {
    client->send("x");
    pass(400 * kMillisecond);
    transmissions.push_back(held.size());
    for (const net::Packet& packet : std::exchange(held, {})) machines[1].receive(packet);
    pass(kSecond);
  }
  EXPECT_EQ(transmissions, (std::vector<std::size_t>{2, 2, 2, 1}))
      << "a tail loss probe comes after 200 ms and two round trips";
}

TEST_F(PeersOnOnePort, GiveUpAfterTheUserTimeoutIfTheWindowStaysClosed) {
  ASSERT_NO_FATAL_FAILURE(open());
  client->set({.tcp = {.user_timeout = 5 * kSecond, .send_buffer = 200'000}});
  client->send(std::string(200'000, 'x'));
  pass(4 * kSecond);
  EXPECT_EQ(client->take_error(), 0);
  pass(3 * kSecond);
  EXPECT_EQ(client->take_error(), ETIMEDOUT);
}

TEST_F(PeersOnOnePort, ConnectAgainRightAfterTheyHaveClosed) {
  ASSERT_NO_FATAL_FAILURE(open());
  server.reset();
  client.reset();
  pass(kSecond);
  ASSERT_NO_FATAL_FAILURE(open());
  pass(2 * kMinute);
  client->send("again");
  pass(kSecond);
  EXPECT_EQ(server->receive(9).bytes, "again");
}

TEST_F(PeersOnOnePort, GetOneConnectionIfBothConnectAtOnce) {
  for (const bool loses_a_syn : {false, true}) {
    machines.passes = [is_lost = loses_a_syn](const net::Packet&) mutable {
      return !std::exchange(is_lost, false);
    };
    client = socket_on(0);
    server = socket_on(1);
    client->connect(address(1));
    server->connect(address(0));
    pass(10 * kMillisecond);
    EXPECT_EQ(client->send("ping"), 4);
    EXPECT_EQ(server->send("pong"), 4);
    pass(10 * kMillisecond);
    EXPECT_EQ(server->receive(9).bytes, "ping");
    EXPECT_EQ(client->receive(9).bytes, "pong");
    client.reset();
    server.reset();
    pass(2 * kMinute);
  }
}

}  // namespace
}  // namespace hearsay::host
