#pragma once

// The client of programs that speak Maelstrom's protocol. It sends the writes and reads, and turns the
// replies into history events.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/maelstrom/rpc.hpp"
#include "harness/maelstrom/sampler.hpp"
#include "history/history.hpp"
#include "workload/client.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {

class MaelstromClient final : public workload::Client {
 public:
  /// The client's access to the nodes, as callbacks, so that tests can simulate the nodes.
  struct Nodes {
    std::function<Tick()> now;
    Rpc::Send send;
    std::function<std::string(NodeId node)> last_words;

    /// Reports a protocol violation of a node. `what` continues a sentence that begins with "node 3".
    std::function<void(NodeId node, const std::string& what, const metrics::FindingKind& kind)>
        report_violation;
  };

  /// All arguments must outlive this object.
  MaelstromClient(const scenario::Scenario& scenario, history::History& history,
                  const workload::Generator& generator, Nodes nodes);

  /// Handles a message `body` that a node has sent to a client. Throws `CannotRun` if a node refuses "init"
  /// before the run has begun.
  void on_reply(NodeId node, const std::string& client, const Json& body);

  /// Records that a node has written a line, whatever its destination.
  void spoke(NodeId node) { readers_[node].has_spoken = true; }

  /// Records that the node's state may have changed: it has received a message from a peer or a service, or
  /// has woken up by itself.
  void saw_activity(NodeId node);

  void observe(const history::HistoryEvent& record) override;
  Tick forms() const override { return history_.is_any_starting() ? kNever : 0; }
  std::string why_not_formed() const override;
  std::string why_not_back(NodeId node) const override;
  Tick next() const override;
  void prepare() override;
  void invoke(const history::Operation& operation) override;
  void ask_all() override;
  void ask_last() override;
  bool has_last_responses() const override;
  void end_last_read() override;

 private:
  /// The state of the reads of one node, since it last became ready.
  struct Reader {
    std::uint64_t newest = 0;       // Operation number of the newest read that the node has answered.
    std::uint64_t answered_at = 0;  // How many operations the run had begun when the reply to `newest` came.
    bool is_final = false;          // Whether the node has answered a final read.
    bool has_refused = false;       // Whether the latest final read got an error or an invalid reply.
    bool has_spoken = false;        // Whether the node has written anything since the latest final read.
  };

  void take(const history::NodeChange& change);
  void add_hints();
  bool is_last_read() const { return history_.phase().phase >= history::Phase::read; }
  bool owes_state(NodeId node) const { return history_.is_up(node) && !readers_[node].is_final; }
  bool wants_sample(NodeId node) const;
  void read(NodeId node, history::Purpose purpose);
  void complete(history::Operation operation, history::Operation::Result result, std::string error = "");
  void on_write_reply(const history::Operation& write, const Json& body);
  void on_read_reply(const history::Operation& read, const Json& body);
  std::optional<std::string> wrong_in(const history::Operation& read, const Json& body,
                                      const Json& result) const;
  std::vector<VersionIndex> versions_in(NodeId node, const Json& list) const;

  const scenario::Scenario& scenario_;
  const workload::Kind& kind_;
  history::History& history_;
  const workload::Generator& generator_;
  Nodes nodes_;
  bool is_timed_;
  Rpc rpc_;
  Sampler sampler_;
  std::vector<Reader> readers_;
};

/// Returns the index of the version that an element of a set stands for, or nothing if no client wrote that
/// value. Whole floating-point numbers are accepted, since some languages write 1 as 1.0.
std::optional<VersionIndex> version_index_of(const Json& value, const history::ObservedVersions& observed);

}  // namespace hearsay::harness
