// How long a connection keeps its port busy. tests/host/programs/sockets.py holds the options against Linux.

#include <gtest/gtest.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "tests/host/machines.hpp"

namespace hearsay::host {
namespace {

/// The server is on machine 1, and the parameter is the machine of the client.
class PortOfAServer : public ::testing::TestWithParam<std::size_t> {
 protected:
  /// The listener is gone afterwards.
  void open(const net::Socket::Options& options = {}, bool is_of_client = false) {
    const auto door = machines[1].open(net::Protocol::tcp);
    door->set(options);
    ASSERT_EQ(door->bind(address), 0);
    ASSERT_EQ(door->listen(5), 0);
    client = machines[GetParam()].open(net::Protocol::tcp, false, is_of_client);
    ASSERT_EQ(client->connect(address), -EINPROGRESS);
    pass(10 * kMillisecond);
    server = door->accept();
  }

  void close(std::shared_ptr<net::Socket>& first, std::shared_ptr<net::Socket>& second) {
    first.reset();
    pass(10 * kMillisecond);
    second.reset();
    pass(10 * kMillisecond);
  }

  int bind(const net::Socket::Options& options = {}) {
    const auto door = machines[1].open(net::Protocol::tcp);
    door->set(options);
    return door->bind(net::Address::v4({}, address.port));
  }

  void pass(Duration span) { machines.run(machines.now() + span); }

  Machines machines{2};
  net::Address address = net::Address::v4({127, 0, 1, 2}, 80);
  std::shared_ptr<net::Socket> client;
  std::shared_ptr<net::Socket> server;
};

TEST_P(PortOfAServer, IsBusyForAMinuteIfItHasClosedFirst) {
  for (const bool is_of_client : {false, true}) {
    ASSERT_NO_FATAL_FAILURE(open({}, is_of_client));
    close(server, client);
    pass(59'980 * kMillisecond);
    EXPECT_EQ(bind(), -EADDRINUSE);
    EXPECT_EQ(machines[1].open(net::Protocol::udp)->bind(address), 0);
    pass(20 * kMillisecond);
    EXPECT_EQ(bind(), 0);
  }
}

TEST_P(PortOfAServer, IsFreeIfTheClientHasClosedFirst) {
  ASSERT_NO_FATAL_FAILURE(open());
  close(client, server);
  EXPECT_EQ(bind(), 0);
}

TEST_P(PortOfAServer, IsBusyForAMinuteIfTheClientNeverCloses) {
  ASSERT_NO_FATAL_FAILURE(open());
  server.reset();
  pass(59 * kSecond);
  EXPECT_EQ(bind(), -EADDRINUSE);
  pass(2 * kSecond);
  EXPECT_EQ(bind(), 0);
}

TEST_P(PortOfAServer, IsFreeAfterAReset) {
  ASSERT_NO_FATAL_FAILURE(open());
  server->send("unread");
  close(server, client);
  EXPECT_EQ(bind(), 0);
}

TEST_P(PortOfAServer, IsSharedOnlyIfTheOldAndTheNewSocketReuseIt) {
  ASSERT_NO_FATAL_FAILURE(open({.reuses_address = true}));
  close(server, client);
  EXPECT_EQ(bind(), -EADDRINUSE);
  EXPECT_EQ(bind({.reuses_address = true}), 0);
  pass(kMinute);
  ASSERT_NO_FATAL_FAILURE(open());
  close(server, client);
  EXPECT_EQ(bind({.reuses_address = true}), -EADDRINUSE);
}

TEST_P(PortOfAServer, IsFreeAfterALossOfPowerAndOnceItIsReleased) {
  for (const auto clear : {&net::Stack::forget_connections, &net::Stack::release_ports}) {
    ASSERT_NO_FATAL_FAILURE(open());
    close(server, client);
    (machines[1].*clear)();
    EXPECT_EQ(bind(), 0);
  }
}

TEST_P(PortOfAServer, IsNeverTakenByHearsaysOwnClient) {
  for (const bool is_of_client : {false, true}) {
    ASSERT_NO_FATAL_FAILURE(open({}, is_of_client));
    const net::Address own = client->local();
    close(client, server);
    EXPECT_EQ(machines[GetParam()].open(net::Protocol::tcp)->bind(own), is_of_client ? 0 : -EADDRINUSE);
  }
}

TEST(FreePorts, NeverRunOutByTimeWait) {
  Machines machines(1);
  const auto door = machines[0].open(net::Protocol::tcp);
  door->bind(net::Address::localhost(80));
  door->listen(5);
  for (std::uint32_t i = 0; i < net::Stack::kFreePorts + 10; ++i) {
    auto client = machines[0].open(net::Protocol::tcp);
    ASSERT_EQ(client->connect(door->local()), -EINPROGRESS);
    client.reset();
    door->accept();
  }
  EXPECT_EQ(machines[0].next(), kNever);
  EXPECT_EQ(machines[0].open(net::Protocol::tcp)->bind(net::Address::localhost()), 0);
}

INSTANTIATE_TEST_SUITE_P(FromAfarAndNear, PortOfAServer, ::testing::Values(0, 1));

}  // namespace
}  // namespace hearsay::host
