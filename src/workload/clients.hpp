#pragma once

// How requests reach a node that speaks Maelstrom's protocol, and how its answers come back.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "workload/workload.hpp"

namespace hearsay::workload {

/// Each request is sent once, to one node, and no fault affects it.
class Clients {
 public:
  /// Gives a line to a node.
  using Send = std::function<void(NodeId node, const std::string& line)>;

  /// `scenario` must outlive it.
  Clients(const Words& words, const scenario::Scenario& scenario, Send send);

  /// Turns a started program into a node, as Maelstrom does: sends "init", then "topology".
  void introduce(NodeId node);

  void ask(const Request& request);

  /// The node went down. Its open requests get no answer.
  void forget(NodeId node);

  /// Handles the body that a node sent to a client. An answer to a request goes to `workload`. `ready`: the
  /// node has started. `refused`: it refused "init".
  enum class Heard { nothing_new, ready, refused };
  Heard hear(NodeId node, Json body, Workload& workload);

  /// Describes the node's first answer that matched no request, as the end of a sentence. Empty if there was
  /// none.
  std::string stray(NodeId node) const;

 private:
  struct Open {
    enum class Of { init, topology, workload } of;
    Request request;
  };

  void send(const Open& open, Json body);
  Answer answer_to(const Request& request, Json body) const;

  Words words_;
  const scenario::Scenario& scenario_;
  Send send_;
  std::int64_t last_id_ = 0;
  std::map<std::int64_t, Open> open_;  // by "msg_id"
  std::map<NodeId, std::string> strays_;
};

}  // namespace hearsay::workload
