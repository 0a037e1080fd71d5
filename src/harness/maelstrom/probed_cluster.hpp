#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/maelstrom/probe.hpp"
#include "harness/maelstrom/protocol.hpp"
#include "harness/maelstrom/services.hpp"
#include "harness/maelstrom/silence.hpp"

namespace hearsay::harness {

/// A cluster of an unknown program on a fault-free network, for `probe`. It ignores protocol violations as
/// long as a reply still arrives, since a real run reports those. Its functions throw `host::Abandoned` when
/// the user interrupts, and may throw `host::NotVirtual` in virtual time.
class ProbedCluster final : private Cluster::Listener {
 public:
  /// `request_timeout` applies to every request except "init".
  ProbedCluster(const UnknownProgram& program, bool is_virtual, Duration request_timeout);

  /// Starts all nodes, and returns whether all of them replied to "init".
  bool start();

  NodeId nodes() const { return cluster_.nodes(); }

  /// Sends a request to the first `count` nodes. Returns the body of node 0's reply, or null unless all of
  /// them replied in time and without an error.
  Json ask(Json body, NodeId count);

  /// Explains why the first failed request failed. `program` is used as the subject of the sentence. This may
  /// stop a node, so send no further requests.
  Silence why_silent(std::string_view program);

 private:
  struct Node {
    std::int64_t awaits = 0;  // The "msg_id" of the node's open request; 0 if there is none.
    Json answer = {};
    Symptoms symptoms = {};
    int malformed_lines = 0;  // The number of output lines that were not messages.
  };
  struct InFlight {
    Tick arrives;
    NodeId to;
    std::string line;
  };
  struct Failed {
    NodeId node;
    Symptoms symptoms;
  };

  bool introduce(NodeId first, NodeId end);
  void request(NodeId node, Json body);
  bool await(const std::string& type, Duration max);
  void flow(Duration max);
  void wrote(NodeId node, std::string&& line) override;
  void ended(NodeId node, const ProcessExit& exit) override { nodes_[node].symptoms.ended = exit.words; }
  void on_response(NodeId node, const Json& body);
  void on_malformed_line(NodeId node, const std::string& line);
  void carry(NodeId to, std::string line);
  std::optional<NodeId> first_that(const std::function<bool(const Node&)>& is) const;

  std::function<bool()> is_interrupted_;
  Duration request_timeout_;
  Cluster cluster_;
  Services services_ = {1, cluster_.nodes()};
  std::vector<Node> nodes_;
  std::map<std::string, NodeId, std::less<>> names_;
  std::deque<InFlight> in_flight_;
  std::vector<InFlight> early_;  // Messages between nodes, held until all nodes have started.
  bool has_started_ = false;
  std::uint64_t carried_ = 0;  // Messages carried since the last request.
  std::int64_t last_id_ = 0;
  std::optional<Failed> failed_;
};

}  // namespace hearsay::harness
