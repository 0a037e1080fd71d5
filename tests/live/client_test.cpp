// The client alone, against a server that misbehaves.

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/listener.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/time.h>

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "gossip/wire/body.hpp"
#include "http_nodes/gossip_client.hpp"
#include "http_nodes/listener.hpp"

namespace hearsay::http_nodes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr timeval kClientHangs = {30, 0};

struct SeenRequest {
  std::string ticket;
  std::string body;
};

// The client sends head and body of its small requests in one piece.
SeenRequest parse(const std::string& text) {
  const std::string name = "Hearsay-Ticket: ";
  const std::size_t ticket = text.find(name) + name.size();
  return {text.substr(ticket, text.find('\r', ticket) - ticket), text.substr(text.find("\r\n\r\n") + 4)};
}

/// Calls `answer` for each request. If it returns true, the server replies. If not, it closes the connection
/// without a reply.
class Server {
 public:
  Server(event_base* base, std::function<bool(const SeenRequest&)> answer)
      : base_(base), answer_(std::move(answer)) {
    listener_.listen();
    accepting_.reset(evconnlistener_new(base, &Server::on_connection, this, 0, 0, listener_.descriptor()));
  }

  std::uint16_t port() const { return listener_.port(); }

  std::vector<std::string> seen;  ///< the bodies of all requests, in their order
  int connections = 0;

 private:
  using Peer = std::unique_ptr<bufferevent, decltype(&bufferevent_free)>;

  static void on_connection(evconnlistener*, evutil_socket_t socket, sockaddr*, int, void* self) {
    auto& server = *static_cast<Server*>(self);
    ++server.connections;
    server.peers_.emplace_back(bufferevent_socket_new(server.base_, socket, BEV_OPT_CLOSE_ON_FREE),
                               &bufferevent_free);
    bufferevent* peer = server.peers_.back().get();
    bufferevent_setcb(peer, &Server::on_readable, nullptr, nullptr, self);
    bufferevent_enable(peer, EV_READ | EV_WRITE);
  }

  static void on_readable(bufferevent* peer, void* self) {
    auto& server = *static_cast<Server*>(self);
    evbuffer* input = bufferevent_get_input(peer);
    std::string text(evbuffer_get_length(input), '\0');
    evbuffer_remove(input, text.data(), text.size());
    const SeenRequest request = parse(text);
    server.seen.push_back(request.body);
    if (server.answer_(request))
      evbuffer_add_printf(bufferevent_get_output(peer), "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    else
      std::erase_if(server.peers_, [peer](const Peer& each) { return each.get() == peer; });
  }

  event_base* base_;
  std::function<bool(const SeenRequest&)> answer_;
  Listener listener_{0, ""};
  std::unique_ptr<evconnlistener, decltype(&evconnlistener_free)> accepting_{nullptr, &evconnlistener_free};
  std::vector<Peer> peers_;
};

class ClientTest : public ::testing::Test {
 protected:
  /// Sends a version to node 0 and waits until its transfer is over; returns whether it was lost.
  bool send(GossipClient& client, Version version, bool garbled = false) {
    client.send({.message = {.node = 0, .is_corrupted = garbled}, .body = std::to_string(version)});
    event_base_loopexit(loop_.base(), &kClientHangs);
    while (true) {
      client.start_transfers();
      if (const auto response = client.next_response()) return !response->was_delivered;
      event_base_loop(loop_.base(), EVLOOP_ONCE);
      if (event_base_got_exit(loop_.base()) != 0) throw std::runtime_error("the transfer does not end");
    }
  }

  bool take(const std::string& ticket) {
    if (!client_.awaits(0, ticket)) return false;
    client_.deliver(0);
    return true;
  }

  EventLoop loop_;
  std::function<bool(const SeenRequest&)> answer_ = [](const SeenRequest&) { return true; };
  Server server_{loop_.base(), [this](const SeenRequest& request) { return answer_(request); }};
  GossipClient client_{loop_, {server_.port()}};
};

TEST_F(ClientTest, KeepsItsConnectionAlive) {
  answer_ = [this](const SeenRequest& request) { return take(request.ticket); };
  for (Version version = 1; version <= 20; ++version) EXPECT_FALSE(send(client_, version));
  EXPECT_THAT(server_.seen, SizeIs(20));
  EXPECT_EQ(server_.connections, 1);
}

/// By default, libcurl repeats a PUT when a reused connection closes without a reply.
TEST_F(ClientTest, AMessageWhoseConnectionDiesWithoutAReplyIsLostOnceAndSentOnce) {
  answer_ = [this](const SeenRequest& request) { return request.body != "2" && take(request.ticket); };
  EXPECT_FALSE(send(client_, 1));
  EXPECT_TRUE(send(client_, 2));
  EXPECT_FALSE(send(client_, 3));
  EXPECT_THAT(server_.seen, ElementsAre("1", "2", "3"));
}

TEST_F(ClientTest, AMessageThatWasTakenInIsNotLostWithItsReply) {
  answer_ = [this](const SeenRequest& request) { return take(request.ticket) && request.body != "2"; };
  for (Version version = 1; version <= 3; ++version) EXPECT_FALSE(send(client_, version));
  EXPECT_THAT(server_.seen, ElementsAre("1", "2", "3"));
}

TEST_F(ClientTest, AReplyAloneDoesNotDeliver) {
  EXPECT_TRUE(send(client_, 1));
  EXPECT_THAT(server_.seen, ElementsAre("1"));
}

TEST_F(ClientTest, ATicketIsTakenOnceAndNoLongerOnceItsTransferFailed) {
  std::string late;
  answer_ = [&](const SeenRequest& request) {
    if (request.body == "2") {
      late = request.ticket;
      return false;
    }
    EXPECT_TRUE(take(request.ticket));
    EXPECT_FALSE(take(request.ticket));
    return true;
  };
  EXPECT_FALSE(send(client_, 1));
  EXPECT_TRUE(send(client_, 2));
  EXPECT_FALSE(take(late));
  EXPECT_TRUE(Transfer::is_own_ticket(late));
  EXPECT_FALSE(Transfer::is_own_ticket("0-0123456789abcdef-1"));
}

TEST_F(ClientTest, WhatIsGarbledGoesOutAsNoVersion) {
  answer_ = [this](const SeenRequest& request) { return take(request.ticket); };
  EXPECT_FALSE(send(client_, 15, true));
  ASSERT_THAT(server_.seen, SizeIs(1));
  EXPECT_EQ(server_.seen[0].size(), 2U);
  EXPECT_FALSE(wire::read_body(server_.seen[0]));
}

TEST_F(ClientTest, WhatNobodyListensForIsLost) {
  const Listener silent(0, "");
  GossipClient client(loop_, {silent.port()});
  EXPECT_TRUE(send(client, 1));
  EXPECT_THAT(server_.seen, IsEmpty());
}

TEST_F(ClientTest, GoesWithWhatIsStillOnItsWay) {
  GossipClient client(loop_, {server_.port()});
  for (int version = 1; version <= 100; ++version)
    client.send({.message = {}, .body = std::to_string(version)});
  client.start_transfers();
  EXPECT_EQ(client.count_undelivered(), 100U);
}

}  // namespace
}  // namespace hearsay::http_nodes
