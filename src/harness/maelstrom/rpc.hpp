#pragma once

// How requests reach a node that speaks Maelstrom's protocol, and how its answers come back.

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

/// Each request is sent once, to one node, and no fault affects it. Each client counts "msg_id" from 1.
class Rpc {
 public:
  /// Gives a node the body of a message from a client.
  using Send = std::function<void(const std::string& client, NodeId node, const Json& body)>;

  /// `scenario` must outlive it.
  Rpc(const scenario::Scenario& scenario, Send send);

  /// Turns a started program into a node, as Maelstrom does: sends "init", then "topology".
  void introduce(NodeId node);

  /// The request that a node which is starting has yet to answer: "init" or "topology".
  std::string_view owed(NodeId node) const;

  void ask(const history::Operation& operation);

  /// The node went down. Returns its open operations, which get no answer.
  std::vector<history::Operation> forget(NodeId node);

  struct ParsedReply {
    enum class Type { nothing_new, ready, refused_init, answer } what;
    history::Operation operation = {};  ///< that it answers
  };

  /// Handles the body that a node sent to a client; any JSON is allowed.
  ParsedReply on_reply(NodeId node, const std::string& client, const Json& body);

  /// Describes the node's first answer that matched no request, as the end of a sentence. Empty if there was
  /// none.
  std::string stray(NodeId node) const;

  /// The first answer that Maelstrom's schema would refuse.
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
  std::map<std::uint32_t, std::int64_t> last_ids_;             // by client
  std::map<std::pair<std::string, std::int64_t>, Open> open_;  // by client and "msg_id"
  std::map<NodeId, std::string> strays_;
  std::optional<metrics::Finding> malformed_;
};

}  // namespace hearsay::harness
