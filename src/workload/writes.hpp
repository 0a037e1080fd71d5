#pragma once

// What sets and counters have in common. Clients write each version once, to one node, and then read all
// nodes again and again. In the end, every node must hold every version that a node acknowledged.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "workload/history.hpp"
#include "workload/last_messages.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

class Writes : public Workload {
 public:
  explicit Writes(const Context& context);

  void came_up(NodeId node) override;
  void went_down(NodeId node, Down how) override;
  Tick next() const override;
  void act() override;
  void hear(const Answer& answer) override;
  bool has_settled(Tick healed) const override;
  void ask_last() override;
  bool awaits(NodeId node) const override { return cluster().is_up(node) && !answered_[node]; }
  void conclude(measure::Programs& found) const override;
  Spread spread() const override;

  void delivered(const Message& message) override;
  void dropped(const Message& message, Fate by) override;
  void refused(const Message& message) override;
  std::string before_crash(NodeId node) const override { return last_messages_.text(node); }

 protected:
  /// What a client writes for a version.
  virtual std::int64_t value_of(Version version) const = 0;

  /// Whether clients read before they have written all versions.
  virtual bool reads_early() const = 0;

  /// Whether the result of a read has the right type.
  virtual bool is_readable(const Json& result) const = 0;

  /// Tells the history which versions a readable result shows.
  virtual void read(NodeId node, const Json& result) = 0;

  /// Why a node lacks a version, if the history alone does not tell that.
  virtual std::optional<measure::Finding> explain(Slot, NodeId) const { return {}; }

  const Context& context() const { return context_; }
  Cluster& cluster() const { return context_.cluster; }
  History& history() { return history_; }
  const History& history() const { return history_; }

 private:
  Tick next_write() const;
  bool may_read() const;
  bool awaits_any() const;
  void write();
  void read_all();
  void hear_read(const Answer& answer);
  std::vector<NodeId> answering() const;
  void find_unwritten(std::vector<measure::Finding>& findings) const;
  measure::Finding find_gone(Slot slot, const std::vector<NodeId>& nodes) const;
  measure::Finding find_missing(Slot slot, const std::vector<NodeId>& lacking) const;

  Context context_;
  NodeId nodes_;
  Key entries_;  // chooses the node of each write
  History history_;
  LastMessages last_messages_;
  std::map<Slot, NodeId> open_writes_;
  std::string refusal_;         // the first answer that refused a write
  std::vector<bool> answered_;  // by node: whether it answered the latest read
  Tick next_read_ = 0;
  bool was_read_ = false;  // since a node last came up
  bool is_last_read_ = false;
  mutable std::optional<bool> is_complete_;  // all nodes hold all versions; nothing: that may have changed
};

}  // namespace hearsay::workload
