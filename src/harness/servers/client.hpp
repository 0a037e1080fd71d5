#pragma once

// The client of servers. It sends the requests that the description in [nodes] defines, and turns the
// responses into history events. It mostly dispatches to one component per kind of request: see README.md.

#include <cstdint>
#include <list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/servers/agreement_watcher.hpp"
#include "harness/servers/invariants.hpp"
#include "harness/servers/members.hpp"
#include "harness/servers/operator.hpp"
#include "harness/servers/roles.hpp"
#include "harness/servers/startup.hpp"
#include "harness/servers/versions.hpp"
#include "workload/client.hpp"

namespace hearsay::harness {

class ServerClient final : public workload::Client {
 public:
  /// The scenario must describe a server. All arguments must outlive the client. `faults` and `is_correct`
  /// are for `ActionBounds`.
  ServerClient(const scenario::Scenario& scenario, Cluster& cluster, history::History& history,
               Inspector& inspector, const faults::FaultLayer& faults,
               const std::function<bool()>& is_correct);

  /// Handles a payload that the network has delivered to a node. It is used if the description's request
  /// `read` finds versions in the network traffic.
  void on_wire_bytes(NodeId node, std::string_view bytes);

  /// Call this when the program on the machine of node `first` has run, since its state may have changed.
  void woke(NodeId first);

  /// Whether the last request to the node timed out.
  bool is_unresponsive(NodeId node) const { return requests_.has_timed_out(node); }

  /// Adds warnings that may explain the findings, and reasons for an inconclusive verdict.
  void conclude(metrics::ProgramResult& run_result) const;

  /// Stops the servers. If the request `read` finds versions in the logs, throws `CannotRun` when versions
  /// seem to be missing only because a server buffers its log.
  void stop_servers(const metrics::ProgramResult& run_result);

  void observe(const history::HistoryEvent& record) override;
  Tick forms() const override;
  std::string why_not_formed() const override;
  std::string why_not_back(NodeId node) const override;
  Tick next() const override;
  void prepare() override { startup_.act(); }
  void invoke(const history::Operation& operation) override { versions_.value().write(operation); }
  std::uint64_t work() override;
  void read_sent_responses(NodeId node) override { requests_.read_sent_responses(node); }
  bool ask_to_leave(NodeId node) override { return operator_.ask_to_leave(node); }
  void act(NodeId node, const std::string& action, std::optional<NodeId> target) override;
  void ask_for(const std::string& role) override { roles_.ask(role); }
  const Holders* holders(const std::string& role) const override { return roles_.holders(role); }
  bool misses_a_node() const override { return members_ && !members_->unresponsive_nodes().empty(); }
  bool is_timing() const override { return bounds_.is_waiting(); }
  void ask_all() override;
  void ask_again() override;
  void ask_last() override;
  bool has_last_responses() const override;
  void end_last_read() override;
  bool has_observed_nothing() const override { return has_load() && !versions_.value().has_read(); }
  std::optional<std::string> why_nothing_observed() const override;
  bool do_writes_fail() const override;

 private:
  OwnMessages* own_messages() { return versions_ ? versions_->own_messages() : nullptr; }
  bool has_load() const { return versions_ && versions_->has_load(); }
  void note_event(const history::HistoryEvent& record);
  void take(const history::NodeChange& change);
  void refuse_start(const history::NodeChange& crash) const;
  void note_filtered(std::string_view key, NodeId node, const std::string& error);
  void note_unresponsive(const std::vector<NodeId>& nodes, const Watcher& watcher);
  void add_hints();
  VersionIndex lost_at_first() const;
  bool shows_own_writes() const;
  std::string outside() const;
  std::string command_of(NodeId node) const;

  const scenario::Scenario& scenario_;
  const scenario::ProgramConfig& programs_;
  const scenario::Server& server_;
  Cluster& cluster_;
  history::History& history_;
  std::set<std::string> reported_filters_;  // Request keys whose jq error already has a warning.
  Requests requests_;
  ActionBounds bounds_;
  Operator operator_;
  Roles roles_;
  Startup startup_;
  std::optional<Versions> versions_;
  std::optional<Members> members_;
  std::optional<AgreementWatcher> agreement_;
  std::list<Invariant> invariants_;
  // The watchers of `versions_`, `members_`, `agreement_` and `invariants_`.
  std::vector<Watcher*> watchers_;
};

}  // namespace hearsay::harness
