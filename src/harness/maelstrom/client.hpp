#pragma once

// The client of programs that speak Maelstrom's protocol. It turns their answers into records.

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
  /// What it needs of the nodes. So a test can play them.
  struct Nodes {
    std::function<Tick()> now;
    Rpc::Send send;
    std::function<std::string(NodeId node)> last_words;

    /// Notes a mistake. `what` follows the words "node 3".
    std::function<void(NodeId node, const std::string& what, const metrics::FindingKind& kind)>
        report_violation;
  };

  /// All arguments must outlive it.
  MaelstromClient(const scenario::Scenario& scenario, history::History& history,
                  const workload::Generator& generator, Nodes nodes);

  /// A node sent a client this body. Throws CannotRun if it refuses its first "init".
  void on_reply(NodeId node, const std::string& client, const Json& body);

  /// A node wrote something, to anybody.
  void spoke(NodeId node) { readers_[node].has_spoken = true; }

  /// Something other than a client reached the node, or it woke by itself. So its state may have changed.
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
  /// The reads of one node, since it came up.
  struct Reader {
    std::uint64_t newest = 0;       // the number of the newest read that it answered
    std::uint64_t answered_at = 0;  // how many operations the run had at that answer
    bool is_final = false;          // it answered a last read
    bool has_refused = false;       // the latest of these
    bool has_spoken = false;        // since that was sent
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

/// The version that a value of a set stands for, if a client wrote it. Some languages write 1.0.
std::optional<VersionIndex> slot_of(const Json& value, const history::ObservedVersions& observed);

}  // namespace hearsay::harness
