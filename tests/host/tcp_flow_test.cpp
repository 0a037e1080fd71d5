// How much TCP takes for a peer that reads slowly or not at all. tools/study/tcp has Linux's figures.

#include <gtest/gtest.h>

#include <cerrno>
#include <cstddef>
#include <memory>
#include <random>
#include <string>

#include "tests/host/machines.hpp"

namespace hearsay::host {
namespace {

class TcpFlow : public ::testing::Test {
 protected:
  /// The server is on machine 1. Its listener gets the `receive_buffer`.
  void open(std::size_t send_buffer = 0, std::size_t receive_buffer = 0, std::size_t from = 0) {
    const auto door = machines[1].open(net::Protocol::tcp);
    door->set({.tcp = {.receive_buffer = receive_buffer}});
    door->bind(net::Address::v4({127, 0, 1, 2}));
    door->listen(5);
    client = machines[from].open(net::Protocol::tcp);
    client->set({.tcp = {.send_buffer = send_buffer}});
    client->connect(door->local());
    pass(10 * kMillisecond);
    server = door->accept();
  }

  /// At each `step`, the client writes all that it can, and the server reads at most `piece` bytes.
  void stream(Duration span, std::size_t piece, Duration step = kMillisecond) {
    for (const Tick end = machines.now() + span; machines.now() < end; pass(step)) {
      while (client->space() > 0) client->send(std::string(client->space(), 'x'));
      if (piece > 0) read += server->receive(piece).size;
    }
  }

  std::size_t waiting() const { return server->unread() + client->unacknowledged(); }
  void pass(Duration span) { machines.run(machines.now() + span); }

  static constexpr std::size_t kAll = 1 << 30;
  Machines machines{2};
  std::shared_ptr<net::Socket> client;
  std::shared_ptr<net::Socket> server;
  std::size_t read = 0;
};

TEST_F(TcpFlow, StopsAtTheFirstBufferOfAPeerThatDoesNotRead) {
  open(65'536);
  stream(kSecond, 0);
  EXPECT_EQ(server->unread(), 131'072 * 1'448 / 2'304);
  EXPECT_EQ(client->unacknowledged(), 65'536);
  EXPECT_EQ(client->send("x"), -EAGAIN);
}

TEST_F(TcpFlow, FillsASendBufferThatHasGrownWithTheCongestionWindow) {
  open();
  EXPECT_EQ(client->tcp()->send_buffer(), 46'080);
  stream(kSecond, 0);
  EXPECT_EQ(client->unacknowledged(), client->tcp()->congestion_window() * 2 * 2'304);
  EXPECT_NEAR(static_cast<double>(waiting()), 370'000, 50'000);
}

TEST_F(TcpFlow, TakesMoreOnLocalhost) {
  open(0, 0, 1);
  stream(kSecond, 0);
  EXPECT_EQ(server->unread(), 129'380);
  EXPECT_EQ(client->unacknowledged(), 2'626'560);
}

TEST_F(TcpFlow, KeepsTheBufferThatTheListenerHasFixed) {
  open(0, 32'768);
  stream(100 * kMillisecond, kAll);
  stream(kSecond, 0);
  EXPECT_EQ(server->tcp()->receive_buffer(), 32'768);
  EXPECT_EQ(server->unread(), 32'768 * 1'448 / 2'304);
}

TEST_F(TcpFlow, GoesOnThroughTheSmallestBuffer) {
  open(0, 2'304);
  stream(100 * kMillisecond, kAll);
  EXPECT_GE(read, 30 * 1'448);
}

TEST_F(TcpFlow, KeepsTheBufferOfASlowReaderAndNeverStarvesIt) {
  open();
  stream(20 * kMillisecond, 0);
  stream(2 * kSecond, 16'384, 20 * kMillisecond);
  EXPECT_EQ(read, 100 * 16'384);
  EXPECT_EQ(server->tcp()->receive_buffer(), 131'072);
}

TEST_F(TcpFlow, SendsNoTinySegmentsToAReaderOfSingleBytes) {
  open();
  stream(kSecond, 0);
  int segments = 0;
  machines.passes = [&](const net::Packet& packet) {
    return (segments += packet.bytes.empty() ? 0 : 1) >= 0;
  };
  stream(kSecond, 1);
  EXPECT_EQ(segments, 0);
}

TEST_F(TcpFlow, DoublesInEachRoundTripForAFastReader) {
  open();
  stream(16 * kMillisecond, kAll);
  EXPECT_GE(read, 255 * 14'480 * 9 / 10);
  EXPECT_GT(server->tcp()->receive_buffer(), 2'000'000);
}

TEST_F(TcpFlow, DeliversAllThroughAWindowThatClosesWhilePacketsGetLost) {
  for (const std::size_t buffer : {0, 2'304, 8'192}) {
    machines.passes = [](const net::Packet&) { return true; };
    open(200'000, buffer);
    // NOLINTNEXTLINE(bugprone-random-generator-seed): the test must repeat
    machines.passes = [random = std::minstd_rand(1)](const net::Packet&) mutable {
      return random() % 10 != 0;
    };
    std::string sent;
    while (sent.size() < 150'000) sent += std::to_string(sent.size());
    ASSERT_EQ(client->send(sent), std::ssize(sent));
    std::string got;
    for (int reads = 0; reads < 1'000 && got.size() < sent.size(); ++reads, pass(kSecond))
      got += server->receive(5'000).bytes;
    EXPECT_TRUE(got == sent) << "with a buffer of " << buffer;
  }
}

TEST_F(TcpFlow, EndsForAClosedSocketIfThePeerNeverReads) {
  open();
  stream(kSecond, 0);
  const net::Address own = client->local();
  client.reset();
  pass(5 * kMinute);
  EXPECT_TRUE(machines[0].has_connection(own, server->local()));
  pass(kMinute);
  EXPECT_FALSE(machines[0].has_connection(own, server->local()));
}

}  // namespace
}  // namespace hearsay::host
