// Sends any bytes to a node, in two pieces. The node must answer in HTTP or hang up, accept nothing but
// versions, and serve the next connection. The first byte of the input says where to split the rest.

#include <arpa/inet.h>
#include <event2/event.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http_nodes/loop.hpp"
#include "http_nodes/node_server.hpp"

namespace {

using namespace hearsay;

void require(bool holds) {
  if (!holds) std::abort();
}

void require_versions(const std::vector<wire::Range>& ranges) {
  for (const auto [first, last] : ranges) require(first >= 1 && first <= last);
}

/// Answers a plain version. The version selects one of all kinds of answers.
class Handler final : public http_nodes::NodeHandler {
 public:
  bool defer(NodeId, evhttp_request*) override { return false; }
  bool is_from_peer(NodeId, std::string_view) const override { return false; }
  http_nodes::GossipResponse on_gossip(NodeId, const std::optional<wire::Body>& said,
                                       std::string_view) override {
    using Kind = http_nodes::GossipResponse::Kind;
    if (!said) return {Kind::invalid};
    for (const auto* ranges : {&said->carries, &said->holds, &said->wants}) require_versions(*ranges);
    for (const Write& write : said->writes) require(write.stamp.name >= 1 && !write.entries.empty());
    if (!said->only) return {Kind::json, "{}"};
    constexpr Kind kAnswers[] = {Kind::learned, Kind::known, Kind::full, Kind::stale_ticket, Kind::dropped};
    return {kAnswers[*said->only % 5]};
  }
  void on_other_request() override {}
  std::vector<Version> versions(NodeId) override { return {1, kMaxVersion}; }
  std::map<std::string, std::string> state(NodeId) override { return state_; }
  std::optional<std::string> value(NodeId, const std::string& key) override {
    return state_.contains(key) ? std::optional(state_.at(key)) : std::nullopt;
  }
  std::optional<Version> write(NodeId, Entry entry) override {
    require(!entry.key.empty() && entry.key.size() <= wire::kMaxKey);
    require(!entry.value || entry.value->size() <= wire::kMaxValue);
    if (state_.size() == 100) return {};
    if (entry.value)
      state_[entry.key] = *entry.value;
    else
      state_.erase(entry.key);
    return 1;
  }

 private:
  std::map<std::string, std::string> state_;
};

/// A node and its event loop.
class Node {
 public:
  /// Lets the node handle all that has arrived. A response is written one turn after its request was read.
  void run() {
    for (int turn = 0; turn < kTurns; ++turn) loop_.turn(0);
  }

  std::uint16_t port() const { return server_.port(); }

 private:
  static constexpr int kTurns = 64;

  http_nodes::EventLoop loop_;
  Handler handler_;
  http_nodes::NodeServer server_{0, 0, loop_, handler_};
};

/// A connection that closes with a reset, so that its port is free at once.
class Connection {
 public:
  explicit Connection(std::uint16_t port) : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    const linger at_once = {1, 0};
    setsockopt(socket_, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    // The fuzzer's timer sends signals, which may interrupt `connect`.
    while (connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
           errno != EISCONN)
      require(errno == EINTR || errno == EALREADY);
  }
  ~Connection() { close(socket_); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void send(std::string_view bytes) {
    if (!bytes.empty())
      static_cast<void>(::send(socket_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL));
  }

  std::string received() {
    char bytes[16384];
    const ssize_t count = recv(socket_, bytes, sizeof bytes, MSG_DONTWAIT);
    return {bytes, count > 0 ? static_cast<std::size_t>(count) : 0};
  }

 private:
  int socket_;
};

std::string exchange(Node& node, std::string_view first, std::string_view second) {
  Connection connection(node.port());
  connection.send(first);
  node.run();
  connection.send(second);
  node.run();
  return connection.received();
}

Node& running_node() {
  event_set_log_callback([](int, const char*) {});
  static Node node;
  return node;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Node& node = running_node();
  const std::string input(data, data + size);
  const std::string_view bytes = std::string_view(input).substr(size == 0 ? 0 : 1);
  const std::size_t cut = size == 0 ? 0 : std::min<std::size_t>(data[0], bytes.size());
  const std::string answer = exchange(node, bytes.substr(0, cut), bytes.substr(cut));
  require(answer.empty() || answer.starts_with("HTTP/"));
  require(exchange(node, "GET /healthz HTTP/1.1\r\n\r\n", "").starts_with("HTTP/1.1 200 OK"));
  node.run();
  return 0;
}
