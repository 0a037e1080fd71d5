#pragma once

// What sets and counters have in common. Clients write each version once, to one node, and read among the
// writes. At its last read, every node must serve every version that a node acknowledged.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "workload/history.hpp"
#include "workload/last_messages.hpp"
#include "workload/sampler.hpp"
#include "workload/schedule.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

class Writes : public Workload {
 public:
  explicit Writes(const Context& context);

  void came_up(NodeId node) override;
  void went_down(NodeId node, Down how) override;
  void stirred(NodeId node) override { sampler_.stirred(node, cluster().now()); }
  Tick next() const override;
  void act() override;
  void hear(const Answer& answer) override;
  bool is_done() const override { return schedule_.is_done(); }
  void stop() override { schedule_.stop(); }
  bool has_settled() const override;
  void ask_last() override;
  bool awaits(NodeId node) const override { return owes_state(node) && readers_[node].refusal.empty(); }
  bool owes_state(NodeId node) const override { return cluster().is_up(node) && !readers_[node].is_final; }
  void conclude(measure::Programs& found) const override;
  measure::MaelstromFigures figures() const override;
  Spread spread() const override;

  void delivered(const Message& message) override;
  void dropped(const Message& message, Fate by) override;
  void refused(const Message& message) override;
  std::string before_crash(NodeId node) const override { return last_messages_.text(node, cluster().now()); }

 protected:
  /// A read that a node has answered.
  struct Read {
    NodeId node;
    Tick asked;
    enum class By { client, sampler, last } by;
    bool follows = false;  ///< it was sent after the node's previous read was answered
    bool is_late = false;  ///< a later read of the node was answered first
  };

  /// Whether the result of a read has the right type. Null stands for a read that is empty.
  virtual bool is_readable(const Json& result) const = 0;

  /// Which versions a readable result shows, by slot.
  virtual std::vector<bool> shown_by(const Read& read, const Json& result) = 0;

  /// A read that follows another one lacks a version that the other one showed.
  virtual void went_back(const Read&, Slot) {}

  /// Adds the findings about what these nodes, which gave their final state, lack.
  virtual void find_lacks(const std::vector<NodeId>& nodes, measure::Programs& found) const = 0;

  /// Keeps only the first warning of each kind.
  void warn(measure::Finding warning);

  /// Those of the nodes that lack the version.
  std::vector<NodeId> lacking(Slot slot, std::vector<NodeId> nodes) const;

  /// The nodes that are up, and whose last answer counts.
  std::vector<NodeId> judged() const;

  const Context& context() const { return context_; }
  Cluster& cluster() const { return context_.cluster; }
  History& history() { return history_; }
  const History& history() const { return history_; }

 private:
  struct Open {
    NodeId node;
    Tick asked;
    Read::By by = Read::By::client;
    std::optional<Slot> writes = {};
  };

  /// The reads of one node, since it came up.
  struct Reader {
    std::uint64_t newest = 0;       // the number of the newest read that it answered
    std::uint64_t answered_at = 0;  // how many requests the run had at that answer
    bool is_final = false;          // it answered a last read
    std::string refusal = {};       // its error, if that was its answer to the latest of these
  };

  bool wants_sample(NodeId node) const;
  void ask(Request request, Read::By by);
  void hear_read(const Answer& answer, const Open& open);
  void find_unanswered(measure::Programs& found) const;

  Context context_;
  NodeId nodes_;
  bool is_timed_;
  History history_;
  Schedule schedule_;
  Sampler sampler_;
  LastMessages last_messages_;
  std::uint64_t requests_ = 0;
  std::map<std::uint64_t, Open> open_;  // by number; also those that their clients gave up on
  std::vector<Reader> readers_;
  bool is_last_read_ = false;
  std::string refusal_;  // the first answer that refused a write
  std::uint64_t operations_ = 0;
  std::uint64_t succeeded_ = 0;
  std::vector<measure::Finding> warnings_;
};

}  // namespace hearsay::workload
