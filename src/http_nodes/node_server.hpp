#pragma once

// The HTTP side of one node: PUT /gossip, GET /versions, GET /healthz; and the key/value store: GET /kv, and
// GET, PUT and DELETE /kv/{key}.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/write.hpp"
#include "gossip/wire/body.hpp"
#include "http_nodes/http.hpp"
#include "http_nodes/listener.hpp"
#include "http_nodes/loop.hpp"

struct evhttp_request;

namespace hearsay::http_nodes {

/// The header that says which message of a peer a request is.
inline constexpr const char* kTicketHeader = "Hearsay-Ticket";

/// How a node responds to PUT /gossip.
struct GossipResponse {
  enum class Kind {
    learned,       ///< The body was a plain version that the node lacked.
    known,         ///< The body was a plain version that the node had.
    json,          ///< The response is `body`.
    full,          ///< The cluster takes no more versions.
    stale_ticket,  ///< The ticket names no message that is on its way, so the node ignored the request.
    dropped,       ///< A fault drops the response: the node closes the connection.
    invalid,       ///< The body was no valid message.
  } kind;
  std::string body = {};
};

/// What a NodeServer asks of the cluster. All calls come on the thread of the event loop.
class NodeHandler {
 public:
  virtual ~NodeHandler() = default;

  /// A request has reached `node`. Returns true if the node is paused or slow. Then the handler must call
  /// `NodeServer::respond` later, unless the server stops before: that ends the request.
  virtual bool defer(NodeId node, evhttp_request* request) = 0;

  /// Whether the ticket names a message of a peer that is on its way to `node`.
  virtual bool is_from_peer(NodeId node, std::string_view ticket) const = 0;

  /// `node` handles PUT /gossip. `body` is empty if it was no valid message. Most external clients send no
  /// ticket, but they may make one up.
  virtual GossipResponse on_gossip(NodeId node, const std::optional<wire::Body>& body,
                                   std::string_view ticket) = 0;

  /// The node handles any other request. Only external clients send those.
  virtual void on_other_request() = 0;

  /// The versions that `node` holds, ascending.
  virtual std::vector<Version> versions(NodeId node) = 0;

  /// The values of all keys, as `node` serves them.
  virtual std::map<std::string, std::string> state(NodeId node) = 0;
  virtual std::optional<std::string> value(NodeId node, const std::string& key) = 0;

  /// A client writes an entry at `node`. Returns the version that carries the entry, or nothing if the
  /// cluster takes no more.
  virtual std::optional<Version> write(NodeId node, Entry entry) = 0;
};

/// The most bytes of a message's body: as JSON from an external client, and as a plain version.
inline constexpr std::size_t kMaxJsonBodyBytes = std::size_t{2} << 20;
inline constexpr std::size_t kMaxPlainBodyBytes = 1024;

class NodeServer {
 public:
  /// Starts to serve node `id` on `port`; 0 takes a free port. `loop` and `handler` must outlive the server.
  /// Throws CannotRun as a Listener does.
  NodeServer(NodeId id, std::uint16_t port, EventLoop& loop, NodeHandler& handler,
             bool closes_idle_connections = true);
  ~NodeServer();
  NodeServer(NodeServer&&) = delete;

  /// Cuts all connections and refuses new ones.
  void stop();

  /// Serves again, after `stop`.
  void start();

  /// Handles a request that was deferred.
  void respond(evhttp_request* request);

  /// A peer is about to send a body of this size. If that exceeds kMaxJsonBodyBytes, it needs a new
  /// connection.
  void expect_body(std::size_t bytes);

  std::uint16_t port() const { return listener_.port(); }

 private:
  static void on_request(evhttp_request* request, void* self);
  void serve_gossip(evhttp_request* request);
  void serve_versions(evhttp_request* request);
  void serve_keys(evhttp_request* request, std::string_view path);
  void write(evhttp_request* request, Entry entry);
  void refuse_method(evhttp_request* request, const char* allowed);
  void reply(evhttp_request* request, int status, const char* reason, std::string_view text,
             const char* type = "text/plain");

  NodeId id_;
  Listener listener_;
  EventLoop& loop_;
  NodeHandler& handler_;
  HttpLimits limits_ = {.body_bytes = kMaxJsonBodyBytes, .header_bytes = 2 * kMaxHeaderBytes};
  std::optional<HttpServer> http_;  // empty while the node is down
};

}  // namespace hearsay::http_nodes
