#pragma once

// The HTTP side of one node: PUT /gossip, GET /versions, GET /healthz; and the key/value store: GET /kv, and
// GET, PUT and DELETE /kv/{key}.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/write.hpp"
#include "engine/wire/body.hpp"
#include "models/live/http.hpp"
#include "models/live/listener.hpp"
#include "models/live/loop.hpp"

struct evhttp_request;

namespace hearsay::live {

/// What a node answers to a message.
struct Answer {
  enum class Kind {
    learned,  ///< the message was a plain version that the node lacked
    known,    ///< the message was a plain version that the node had
    json,     ///< the answer is the JSON in `text`
    full,     ///< the cluster takes no more versions
    retired,  ///< the sender gave the message up before it arrived; it was ignored
    unheard,  ///< the sender gets no response: the connection is cut
    wrong,    ///< the body was not a valid message
  } kind;
  std::string text = {};
};

/// What a NodeServer asks of the cluster. All calls come on the thread of the event loop.
class NodeHandler {
 public:
  virtual ~NodeHandler() = default;

  /// A request reached `node`. Returns false if a fault keeps the node from handling it now. Then the handler
  /// must call `NodeServer::attend` later, unless the server stops before: that ends the request.
  virtual bool attends(NodeId node, evhttp_request* request) = 0;

  /// `node` received a message. `said` is empty if the body was not a valid message. `ticket` is the
  /// request's ticket header. It is empty for most outside clients, but they may also make one up.
  virtual Answer hear(NodeId node, const std::optional<wire::Body>& said, std::string_view ticket) = 0;

  /// The node received any other request. Only outside clients send those.
  virtual void outside_request() = 0;

  /// The versions that `node` holds, ascending.
  virtual std::vector<Version> versions(NodeId node) = 0;

  /// The values of all keys, as `node` serves them.
  virtual std::map<std::string, std::string> state(NodeId node) = 0;

  /// A client writes an entry at `node`. Returns the version that carries the entry, or nothing if the
  /// cluster takes no more.
  virtual std::optional<Version> write(NodeId node, Entry entry) = 0;

  /// The value for Date headers: the current second.
  virtual const char* date() = 0;
};

/// The most bytes of a message's body: as JSON, and as a plain version. One JSON message may carry all that
/// clients ever wrote (measure::State::kMostBytes).
inline constexpr std::size_t kMaxJsonBodyBytes = std::size_t{2} << 20;
inline constexpr std::size_t kMaxPlainBodyBytes = 1024;

/// How many versions one message of an outside client may tell.
inline constexpr Version kMaxNewVersions = 10'000;

class NodeServer {
 public:
  /// Starts to serve node `id` on `port`; 0 takes a free port. `loop` and `handler` must outlive the server.
  /// Throws CannotRun as a Listener does.
  NodeServer(NodeId id, std::uint16_t port, Loop& loop, NodeHandler& handler);
  ~NodeServer();
  NodeServer(NodeServer&&) = delete;

  /// Cuts all connections and refuses new ones.
  void stop();

  /// Serves again, after `stop`.
  void start();

  /// Handles a request that had to wait.
  void attend(evhttp_request* request);

  std::uint16_t port() const { return listener_.port(); }

 private:
  static void handle(evhttp_request* request, void* self);
  void gossip(evhttp_request* request);
  void versions(evhttp_request* request);
  void state(evhttp_request* request, std::string_view path);
  void write(evhttp_request* request, Entry entry);
  void refuse_method(evhttp_request* request, const char* allowed);
  void reply(evhttp_request* request, int status, const char* reason, std::string_view text,
             const char* type = "text/plain");

  NodeId id_;
  Listener listener_;
  Loop& loop_;
  NodeHandler& handler_;
  Http http_;
};

}  // namespace hearsay::live
