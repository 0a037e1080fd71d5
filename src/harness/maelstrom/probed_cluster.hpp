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

/// The nodes of an unknown program, on a network without faults. It lets pass every mistake that still leaves
/// an answer: a run blames those. Its functions throw host::Abandoned when the user interrupts, and in
/// virtual time host::NotVirtual.
class ProbedCluster final : private Cluster::Listener {
 public:
  /// A node has the time `request_timeout` for each request but "init".
  ProbedCluster(const UnknownProgram& program, bool is_virtual, Duration request_timeout);

  /// Returns whether all nodes answered "init".
  bool start();

  NodeId nodes() const { return cluster_.nodes(); }

  /// Sends a request to the first `count` nodes. Returns the body of the answer of node 0, or null unless all
  /// of them answered in time, and without an error.
  Json ask(Json body, NodeId count);

  /// Why the first request failed that did. `program` is the subject of the sentence. Ask nothing afterwards.
  Silence why_silent(std::string_view program);

 private:
  struct Node {
    std::int64_t awaits = 0;  // the "msg_id" of its open request; 0: none
    Json answer = {};
    Symptoms symptoms = {};
    int nonsense = 0;  // lines that are no messages
  };
  struct Underway {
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
  std::deque<Underway> underway_;
  std::vector<Underway> early_;  // messages between nodes wait until all nodes have started
  bool has_started_ = false;
  std::uint64_t carried_ = 0;  // messages, since the last request
  std::int64_t last_id_ = 0;
  std::optional<Failed> failed_;
};

}  // namespace hearsay::harness
