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

/// The header with a request's ticket: a unique string by which the receiving node recognizes which message
/// of a peer the request is. See `GossipClient`.
inline constexpr const char* kTicketHeader = "Hearsay-Ticket";

/// How a node responds to PUT /gossip.
struct GossipResponse {
  enum class Kind {
    learned,       ///< The body was just a version number, and the node did not hold that version.
    known,         ///< The body was just a version number, and the node already held that version.
    json,          ///< The response is `body`.
    full,          ///< The cluster accepts no more versions.
    stale_ticket,  ///< The ticket matches no message in flight, so the node ignored the request.
    dropped,  ///< A fault drops the response: the node sends `error_status`, or else closes the connection.
    invalid,  ///< The body was not a valid message.
  } kind;
  std::string body = {};
  std::uint16_t error_status = 0;
};

/// The interface through which a `NodeServer` calls the cluster. All calls come on the thread of the event
/// loop.
class NodeHandler {
 public:
  virtual ~NodeHandler() = default;

  /// Called when a request has reached `node`. Returns true to defer it, because the node is paused or slow.
  /// The handler must then call `NodeServer::respond` later, unless the server stops first, which frees the
  /// request.
  virtual bool defer(NodeId node, evhttp_request* request) = 0;

  /// Whether the ticket belongs to a peer's message that is in flight to `node`.
  virtual bool is_from_peer(NodeId node, std::string_view ticket) const = 0;

  /// Returns the error status with which a fault answers the request with this ticket in place of the node,
  /// or 0.
  virtual std::uint16_t injected_status(NodeId /*node*/, std::string_view /*ticket*/) const { return 0; }

  /// Handles PUT /gossip at `node`. `body` is empty if it was not a valid message. Most external clients send
  /// no ticket, but they may make one up.
  virtual GossipResponse on_gossip(NodeId node, const std::optional<wire::Body>& body,
                                   std::string_view ticket) = 0;

  /// Called for each request that does not reach `on_gossip`. Only external clients send those.
  virtual void on_other_request() = 0;

  /// The versions that `node` holds, ascending.
  virtual std::vector<Version> versions(NodeId node) = 0;

  /// The values of all keys, as `node` serves them.
  virtual std::map<std::string, std::string> state(NodeId node) = 0;
  virtual std::optional<std::string> value(NodeId node, const std::string& key) = 0;

  /// Writes a client's key and value at `node`. Returns the new version that carries them, or nothing if the
  /// cluster accepts no more versions.
  virtual std::optional<Version> write(NodeId node, Entry entry) = 0;
};

/// The size limits of a message's body: for JSON from an external client, and for a body that is just a
/// version number.
inline constexpr std::size_t kMaxJsonBodyBytes = std::size_t{2} << 20;
inline constexpr std::size_t kMaxPlainBodyBytes = 1024;

class NodeServer {
 public:
  /// Starts to serve node `id` on `port`, or on a free port if that is 0. `loop` and `handler` must outlive
  /// the server. Throws `CannotRun` if the port is not available.
  NodeServer(NodeId id, std::uint16_t port, EventLoop& loop, NodeHandler& handler,
             bool closes_idle_connections = true);
  ~NodeServer();
  NodeServer(NodeServer&&) = delete;

  /// Cuts all connections and refuses new ones.
  void stop();

  /// Serves again, after `stop`.
  void start();

  /// Handles a request, and sends the response. Call this for a request that `NodeHandler::defer` has
  /// deferred.
  void respond(evhttp_request* request);

  /// Raises the limit on the body size to `bytes`, for a body that a peer is about to send. The higher limit
  /// only applies to new connections, so a body above `kMaxJsonBodyBytes` must be sent on a new connection.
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
  std::optional<HttpServer> http_;  // Empty while the node is down.
};

}  // namespace hearsay::http_nodes
