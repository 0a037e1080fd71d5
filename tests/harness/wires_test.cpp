// Two machines and their wires, without a process.

#include "harness/servers/packet_network.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "faults/kinds.hpp"
#include "gossip/engine/finish.hpp"
#include "scenario/reader.hpp"

namespace hearsay::harness {
namespace {

using host::net::Address;
using host::net::Protocol;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using SocketPointer = std::shared_ptr<host::net::Socket>;

constexpr std::uint16_t kHttpPort = 8000;  // that of the scenario, whose clients speak HTTP
constexpr std::uint16_t kOtherPort = 9000;
constexpr std::string_view kPut = "PUT /gossip HTTP/1.1\r\nContent-Length: 2\r\n\r\n17";
constexpr std::string_view kOk = "HTTP/1.1 204 No Content\r\n\r\n";

scenario::Scenario two_servers(const std::string& fault, const std::string& of_nodes = "port = 8000") {
  scenario::Registry known = {.faults = {}, .protocols = {}, .worlds = {"live"}};
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  return scenario::read_text(fmt::format("cluster.nodes = 2\n[nodes]\ncommand = 'none'\n{}\n{}{}\n", of_nodes,
                                         fault.empty() ? "" : "[[fault]]\nname = 'it'\n", fault),
                             "two", known);
}

class TwoMachines {
 public:
  /// Time 0 is after `before`.
  explicit TwoMachines(const std::string& fault = "", bool one_process = false, Duration before = 0)
      : scenario_(two_servers(fault, one_process ? "port = 8000\none_process = true" : "port = 8000")),
        first_(0, address_book_, one_process),
        second_(1, address_book_),
        network_(scenario_, {}),
        ledger_(engine::make_commit_counter(scenario_)),
        events_(nullptr),
        wires(scenario_, one_process ? std::vector{&first_} : std::vector{&first_, &second_}, network_,
              ledger_, events_,
              {.is_up = [this](NodeId) { return is_up; },
               .lost = [this](NodeId from, NodeId to,
                              std::size_t by) { lost.push_back(fmt::format("{}>{} by {}", from, to, by)); },
               .payload =
                   [this](NodeId to, std::string_view bytes) {
                     payloads.push_back(fmt::format("{}: {}", to, bytes));
                   }}) {
    wires.begin(before);
  }

  host::net::Stack& machine(NodeId node) { return node == 0 ? first_ : second_; }

  void pass(Duration time) {
    wires.collect(now);
    for (const Tick end = now + time; now < end;) {
      now = std::min(end, std::max(now, wires.next()));
      wires.advance(now);
      wires.deliver(now);
    }
  }

  SocketPointer bound(NodeId node, Protocol protocol, std::uint16_t port) {
    SocketPointer socket = machine(node).open(protocol);
    EXPECT_EQ(socket->bind(address_book_.address(node, port)), 0);
    if (protocol == Protocol::tcp) socket->listen(100);
    return socket;
  }

  /// From node 0. Waits for the handshake, and for some lost SYNs.
  std::pair<SocketPointer, SocketPointer> connect(const SocketPointer& listener,
                                                  Duration wait = kSecond / 2) {
    SocketPointer client = first_.open(Protocol::tcp);
    client->connect(listener->local());
    pass(wait);
    return {client, listener->accept()};
  }

  /// Sends the numbers from 0 as datagrams from node 0 to node 1, and returns what arrives.
  std::vector<std::string> datagrams(int count, std::uint16_t port = kOtherPort) {
    const SocketPointer receiver = bound(1, Protocol::udp, port);
    const SocketPointer sender = first_.open(Protocol::udp);
    for (int i = 0; i < count; ++i) {
      sender->send(std::to_string(i), receiver->local());
      pass(10 * kMillisecond);
    }
    pass(2 * kSecond);
    std::vector<std::string> got;
    for (auto each = receiver->receive(100); each.error == 0; each = receiver->receive(100))
      got.push_back(each.bytes);
    return got;
  }

  metrics::FaultHits evidence() const { return network_.faults().hits(now).at(0); }
  const metrics::MessageCounts& messages() const { return ledger_.messages(); }

 private:
  scenario::Scenario scenario_;
  host::net::Directory address_book_ = host::net::Directory({"n0", "n1"});
  host::net::Stack first_;
  host::net::Stack second_;
  engine::Network network_;
  metrics::CommitCounter ledger_;
  EventLog events_;

 public:
  PacketNetwork wires;
  Tick now = 0;
  bool is_up = true;
  std::vector<std::string> lost;
  std::vector<std::string> payloads;
};

std::string unread_of(const SocketPointer& socket) { return socket->receive(1 << 20).bytes; }

TEST(Wires, BeforeTimeZeroPacketsHaveLatencyButNoFaultsAndNoCount) {
  TwoMachines two("kind = 'drop'\nprobability = 1", false, 10 * kSecond);
  const SocketPointer receiver = two.bound(1, Protocol::udp, 7);
  two.machine(0).open(Protocol::udp)->send("early", receiver->local());
  two.pass(kMillisecond - 1);
  EXPECT_EQ(unread_of(receiver), "");
  two.pass(10 * kSecond);
  EXPECT_EQ(unread_of(receiver), "early");
  EXPECT_EQ(two.messages().sent, 0);
  EXPECT_THAT(two.datagrams(2), IsEmpty());
  EXPECT_THAT(two.lost, ElementsAre("0>1 by 0", "0>1 by 0"));
  EXPECT_EQ(two.evidence().units.datagrams, 2);
}

TEST(Wires, AStreamArrivesWholeUnderLossAndTheLedgerBalances) {
  TwoMachines two("kind = 'drop'\nprobability = 0.2");
  const SocketPointer listener = two.bound(1, Protocol::tcp, kOtherPort);
  const auto [client, server] = two.connect(listener, 100 * kSecond);
  ASSERT_NE(server, nullptr);
  std::string all;
  for (int i = 0; i < 200; ++i) {
    all += fmt::format("*{}\n", i);
    client->send(fmt::format("*{}\n", i));
    two.pass(50 * kMillisecond);
  }
  two.pass(10 * kMinute);
  EXPECT_EQ(unread_of(server), all);
  EXPECT_THAT(two.lost, ::testing::Contains("1>0 by 0")) << "acknowledgements are lost, too";
  const metrics::MessageCounts& messages = two.messages();
  EXPECT_EQ(messages.sent, messages.delivered + messages.dropped);
  EXPECT_EQ(messages.dropped, two.evidence().units.packets);
}

TEST(Wires, PacketsOfAConnectionDoNotOvertakeEachOther) {
  TwoMachines two("kind = 'delay'\ndelay = '0s..50ms'");
  const SocketPointer listener = two.bound(1, Protocol::tcp, kOtherPort);
  const auto [client, server] = two.connect(listener);
  const std::uint64_t bytes = two.messages().bytes;
  for (int i = 0; i < 10; ++i) client->send("*");
  two.pass(kSecond);
  EXPECT_EQ(unread_of(server), "**********");
  EXPECT_EQ(two.messages().bytes - bytes, 10) << "disorder would make TCP send some again";
  EXPECT_FALSE(std::ranges::is_sorted(two.datagrams(10)));
}

TEST(Wires, DropTakesAWholeRequestAndItsSenderNoticesNothing) {
  TwoMachines two("kind = 'drop'\nprobability = 1\nlimit = 1\nprotocol = 'http'");
  const SocketPointer listener = two.bound(1, Protocol::tcp, kHttpPort);
  const auto [client, server] = two.connect(listener);
  ASSERT_NE(server, nullptr) << "the SYN for a port of HTTP is not dropped";
  client->send(kPut.substr(0, kPut.size() - 1));
  client->send("7");
  two.pass(kMinute);
  EXPECT_EQ(server->receive(100).error, -EAGAIN);
  EXPECT_EQ(client->unacknowledged(), 0);
  client->shutdown(false, true);
  two.pass(kSecond);
  EXPECT_EQ(server->receive(100).error, 0) << "the end of the stream passes";

  const auto [next_client, next_server] = two.connect(listener);
  next_client->send(kPut);
  two.pass(kSecond);
  EXPECT_EQ(unread_of(next_server), kPut);
  EXPECT_THAT(two.payloads, ElementsAre("1: 17"));
  EXPECT_EQ(two.evidence().units.requests, 1);
  EXPECT_EQ(two.messages().dropped, 1);
}

TEST(Wires, ADroppedRequestStaysDroppedWhenItsPacketIsSentAgain) {
  TwoMachines two(
      "kind = 'drop'\nprobability = 1\nprotocol = 'http'\n[[fault]]\nname = 'split'\nkind = 'partition'\n"
      "between = [0, 1]\nat = '400ms'\nfor = '1s'");
  const SocketPointer listener = two.bound(1, Protocol::tcp, kHttpPort);
  const auto [client, server] = two.connect(listener);
  client->send(kPut);
  two.pass(kMinute);
  EXPECT_THAT(two.lost, ::testing::Contains("0>1 by 1"));
  EXPECT_EQ(client->unacknowledged(), 0);
  EXPECT_EQ(unread_of(server), "");
}

TEST(Wires, DropCanTakeTheResponse) {
  TwoMachines two("kind = 'drop'\nprobability = 1\nwhat = 'response'\nat = '1s'");
  const SocketPointer listener = two.bound(1, Protocol::tcp, kHttpPort);
  const auto [client, server] = two.connect(listener);
  for (const std::string_view answer : {kOk, std::string_view()}) {
    client->send(kPut);
    two.pass(kSecond);
    EXPECT_EQ(unread_of(server), kPut);
    server->send(kOk);
    two.pass(kSecond);
    EXPECT_EQ(unread_of(client), answer);
  }
  EXPECT_THAT(two.lost, ElementsAre("1>0 by 0"));
  EXPECT_EQ(two.evidence().units.responses, 1);
  EXPECT_EQ(two.datagrams(3).size(), 3);
}

TEST(Wires, OnlyAValidHeadMakesAConnectionHttp) {
  for (const auto& [bytes, is_http] : std::vector<std::pair<std::string, bool>>{
           {"GET /key\r\n\r\n", false},
           {"SUBSCRIBE news\r\n", false},
           {"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", false},
           {"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n4\r\n1\r\n2\r\n0\r\n\r\n", true}}) {
    TwoMachines two("kind = 'drop'\nprobability = 1e-9\nprotocol = 'any'");
    const SocketPointer listener = two.bound(1, Protocol::tcp, kOtherPort);
    const auto [client, server] = two.connect(listener);
    for (const char letter : bytes) client->send({&letter, 1});
    two.pass(kSecond);
    EXPECT_EQ(unread_of(server), bytes);
    EXPECT_EQ(two.payloads, is_http ? std::vector<std::string>{"1: 42"} : std::vector<std::string>{})
        << bytes;
    const std::uint64_t eligible = two.evidence().eligible;
    two.connect(listener);
    EXPECT_EQ(two.evidence().eligible == eligible, is_http) << "the next handshake of this port: " << bytes;
  }
}

TEST(Wires, AFaultAimsAtAProtocolOrAPort) {
  const auto passes = [](const std::string& aim) {
    TwoMachines two("kind = 'drop'\nprobability = 1\n" + aim);
    std::string text = two.datagrams(1).empty() ? "" : "udp ";
    for (const std::uint16_t port : {kOtherPort, kHttpPort}) {
      const auto [client, server] = [&, listener = two.bound(1, Protocol::tcp, port)] {
        return two.connect(listener);
      }();
      if (server == nullptr) continue;
      client->send(port == kHttpPort ? kPut : "*");
      two.pass(kSecond);
      text += port == kOtherPort ? "tcp " : unread_of(server).empty() ? "syn " : "http ";
    }
    return text;
  };
  EXPECT_EQ(passes(""), "");
  EXPECT_EQ(passes("protocol = 'any'"), "syn ");
  EXPECT_EQ(passes("protocol = 'udp'"), "tcp http ");
  EXPECT_EQ(passes("protocol = 'tcp'"), "udp ");
  EXPECT_EQ(passes("protocol = 'http'"), "udp tcp syn ");
  EXPECT_EQ(passes("port = 9000"), "http ");
}

TEST(Wires, ResetCutsAConnectionAtBothEnds) {
  for (const std::uint16_t port : {kOtherPort, kHttpPort}) {
    TwoMachines two("kind = 'reset'\nprobability = 1");
    const SocketPointer listener = two.bound(1, Protocol::tcp, port);
    const auto [client, server] = two.connect(listener);
    ASSERT_NE(server, nullptr);
    client->send(port == kHttpPort ? kPut : "*");
    two.pass(kSecond);
    EXPECT_EQ(client->receive(100).error, -ECONNRESET);
    EXPECT_EQ(server->receive(100).error, -ECONNRESET);
    EXPECT_EQ(two.evidence().hit, 1);
    EXPECT_EQ(two.datagrams(1).size(), 1);
  }
}

TEST(Wires, DatagramsAreCopiedReorderedAndGarbled) {
  EXPECT_THAT(TwoMachines("kind = 'duplicate'\nprobability = 1").datagrams(2),
              ElementsAre("0", "0", "1", "1"));
  EXPECT_THAT(TwoMachines("kind = 'reorder'\nprobability = 1\nlimit = 1\nbehind = 5").datagrams(3),
              ElementsAre("1", "2", "0"));
  TwoMachines two("kind = 'corrupt'\nprobability = 1\nlimit = 1");
  EXPECT_THAT(two.datagrams(2), ElementsAre(::testing::Ne("0"), "1"));
  EXPECT_THAT(two.payloads, ElementsAre("1: 1"));
}

TEST(Wires, ASlowMachineTakesOnePacketAtATime) {
  struct ASecond final : faults::Slowdown {
    Duration takes(NodeId, Tick) override { return kSecond; }
  } slowness;
  TwoMachines two;
  two.wires.set_slow(1, slowness, true, 0);
  EXPECT_THAT(two.datagrams(5), ElementsAre("0", "1"));
  two.wires.set_slow(1, slowness, false, two.now);
  two.is_up = false;
  two.pass(1);
  EXPECT_EQ(two.messages().failed, 3);
}

TEST(Wires, InOneProcessThePortTellsTheReceiver) {
  TwoMachines two("kind = 'drop'\nprobability = 1\nto = 0\nprotocol = 'http'", true);
  for (std::uint16_t port = 8000; port <= 8002; ++port) {
    const SocketPointer listener = two.bound(0, Protocol::tcp, port);
    const auto [client, server] = two.connect(listener);
    client->send(kPut);
    two.pass(kSecond);
    EXPECT_EQ(unread_of(server), port == 8000 ? "" : kPut);
  }
  EXPECT_THAT(two.payloads, ElementsAre("1: 17"));
}

TEST(Wires, TheDigestHasBytesAndTimes) {
  const auto digest = [](std::string_view bytes, Duration after) {
    TwoMachines two;
    two.pass(after);
    two.machine(0).open(Protocol::udp)->send(bytes, Address::v4({127, 0, 1, 2}, 7));
    two.pass(kSecond);
    return two.wires.digest();
  };
  EXPECT_EQ(digest("a", 1), digest("a", 1));
  EXPECT_NE(digest("a", 1), digest("b", 1));
  EXPECT_NE(digest("a", 1), digest("a", 2));
}

TEST(Wires, AFaultThatCannotApplyIsRefused) {
  const std::string servers = "port = 8000";
  const std::string one = "port = 8000\none_process = true";
  for (const auto& [fault, nodes, why] : std::vector<std::array<std::string, 3>>{
           {"kind = 'duplicate'\nprobability = 1\nprotocol = 'tcp'", servers, "must be \"udp\""},
           {"kind = 'reset'\nprobability = 1\nprotocol = 'udp'", servers, "no connections to cut"},
           {"kind = 'drop'\nprobability = 1\nwhat = 'both'\nprotocol = 'tcp'", servers,
            "only HTTP has responses"},

           {"kind = 'stale'\nprobability = 1", servers, "does not work with programs"},
           {"kind = 'partition'\nbetween = [0, 1]", one, "use kind = \"drop\" with \"to\""},
           {"kind = 'kill'\nnodes = 1", one, "would hit all nodes"},
           {"kind = 'drop'\nprobability = 1\nfrom = 1", one, "the sender of a packet is unknown"}}) {
    const std::vector<InputProblem> problems = faults::problems(two_servers(fault, nodes));
    ASSERT_EQ(problems.size(), 1) << fault;
    EXPECT_THAT(problems[0].what, HasSubstr(why));
  }
  scenario::Scenario others = two_servers("kind = 'drop'\nprobability = 1\nport = 80");
  others.programs = {};
  EXPECT_THAT(faults::problems(others).at(0).what, HasSubstr("\"port\" in fault \"it\" needs servers"));
}

}  // namespace
}  // namespace hearsay::harness
