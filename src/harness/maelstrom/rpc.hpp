#pragma once

// Sends client requests to Maelstrom nodes, and matches their replies to the open requests.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/maelstrom/protocol.hpp"
#include "history/history_event.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {

/// Each request is sent once, to one node, and bypasses the network faults. Each client numbers its "msg_id"
/// from 1.
class Rpc {
 public:
  /// Delivers a message body from a client to a node.
  using Send = std::function<void(const std::string& client, NodeId node, const Json& body)>;

  /// `scenario` must outlive this object.
  Rpc(const scenario::Scenario& scenario, Send send);

  /// Begins the handshake with a program that has started, as Maelstrom does: "init", and then "topology" if
  /// the workload has one.
  void introduce(NodeId node);

  /// Returns the handshake request that a starting node has yet to answer: "init" or "topology".
  std::string_view owed(NodeId node) const;

  void ask(const history::Operation& operation);

  /// Drops the open requests to a node that has gone down, and returns their operations, which will get no
  /// reply.
  std::vector<history::Operation> forget(NodeId node);

  struct ParsedReply {
    enum class Type { nothing_new, ready, refused_init, answer } what;
    history::Operation operation = {};  ///< For `Type::answer`, the operation that the reply belongs to.
  };

  /// Handles a message that a node has sent to a client. `body` may be any JSON.
  ParsedReply on_reply(NodeId node, const std::string& client, const Json& body);

  /// Describes the node's first reply that matched no open request, as a clause to append to a message. Empty
  /// if there was none.
  std::string stray(NodeId node) const;

  /// A finding about the first reply that Maelstrom's schema would reject, if there was one.
  const std::optional<metrics::Finding>& malformed() const { return malformed_; }

 private:
  struct Open {
    enum class Category { init, topology, workload } of;
    history::Operation operation;
  };

  void send(const Open& open, Json body);
  void check_schema(const Open& open, const Json& body);

  workload::MaelstromNames words_;
  const scenario::Scenario& scenario_;
  Send send_;
  std::map<std::uint32_t, std::int64_t> last_ids_;             // The last "msg_id" of each client.
  std::map<std::pair<std::string, std::int64_t>, Open> open_;  // Open requests, by client and "msg_id".
  std::map<NodeId, std::string> strays_;
  std::optional<metrics::Finding> malformed_;
};

}  // namespace hearsay::harness
