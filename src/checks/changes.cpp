// Checks that a node exits when it is asked to leave. Also declares the metrics that count tolerated
// findings, such as `unsynced`, and marks each one as inapplicable if its cause did not occur in the run.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kOverdue = "overdue";

class Changes final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* change = std::get_if<history::NodeChange>(&record);
    if (change != nullptr && change->what == history::NodeChange::Type::leaves)
      asked_[change->node] = change->at;
    has_lost_power_ |= change != nullptr && change->stop_mode == history::NodeChange::StopMode::power_off &&
                       change->comes_back;
    if (change == nullptr || !change->is_overdue) return;
    const Tick asked = asked_.at(change->node);
    context_.run_result.add(
        kOverdue,
        {.text = fmt::format("node {} was asked to leave at {}, and still ran {} later, so it was killed",
                             change->node, format_time(asked), format_time(change->at - asked)),
         .kind = {"overdue", "a node should exit when it is asked to leave"},
         .node = change->node,
         .at = asked});
  }

  void finish(metrics::ProgramResult& run_result) const override {
    if (asked_.empty()) run_result.cannot_evaluate(kOverdue, "no node was asked to leave");
    using Cause = history::Tolerance::Cause;
    if (!history_.tolerances().has(Cause::damage))
      run_result.inapplicable.emplace(kDamaged, "no damaged datagram arrived");
    if (!history_.tolerances().has(Cause::detached_node) && !history_.tolerances().has(Cause::failed_join))
      run_result.inapplicable.emplace(kDetachedNodes, "no node had to rejoin");
    if (!has_lost_power_)
      run_result.inapplicable.emplace(kUnsynced, "no node came back from a loss of power");
    if (!context_.scenario.programs.durable)
      run_result.inapplicable.emplace(kUnsynced, "with durable = false, a node may lose its data");
    if (!history_.tolerances().has(Cause::lost_memory))
      run_result.inapplicable.emplace(kUnrelayed, "no node went down with durable = false");
    bool has_joiner = false;
    for (NodeId node = 0; node < history_.nodes(); ++node)
      has_joiner |= history_.lifecycles().of(node).entered != kNever;
    const std::optional<scenario::Server>& server = context_.scenario.programs.server;
    if (!has_joiner)
      run_result.inapplicable.emplace(kBehind, "no node entered the cluster as a new member");
    else if (history_.observed_versions().acknowledged() == 0 && !(server && server->agree))
      run_result.inapplicable.emplace(kBehind, "the cluster had no data");
  }

 private:
  std::map<NodeId, Tick> asked_;
  bool has_lost_power_ = false;
};

/// Whether this check applies: the program is not durable, or some fault changes the cluster or corrupts
/// packets. Merely killing a node of a durable program affects none of the check's metrics.
bool changes_cluster(const scenario::Scenario& scenario) {
  return !scenario.programs.durable || std::ranges::any_of(scenario.faults, [](const scenario::Fault& fault) {
    return fault.changes_cluster || fault.effect == scenario::Effect::damages;
  });
}

}  // namespace

Kind changes() {
  static constexpr std::string_view kNoChange = "it does not apply to the faults of this scenario";
  const auto recoverable = [](MetricSpec metric) {
    metric.may_recover = true;
    metric.none = kNoChange;
    return metric;
  };
  return {
      .name = "changes",
      .metrics =
          {advisory(kOverdue, "nodes that were asked to leave, and still ran after the grace period",
                    "nodes shut down in time", "Node {node} does not leave", kNoChange),
           recoverable(advisory(kBehind,
                                "new or wiped nodes that never exchange the writes from before they joined",
                                "new nodes get older writes", "Node {node} lacks older writes")),
           recoverable(advisory(kDetachedNodes,
                                "failures because a node does not rejoin after it gets a new address or an "
                                "empty data directory",
                                "moved or wiped nodes rejoin", "A node does not rejoin")),
           recoverable(advisory(kUnsynced, "lost writes and failed starts that only a power loss causes",
                                "data survives a power loss", "A power loss destroys needed data")),
           recoverable(advisory(kDamaged, "failures after a node received a corrupt datagram",
                                "corrupt packets do no harm", "A node accepts a corrupt datagram")),
           recoverable(advisory(kUnrelayed,
                                "with durable = false: writes that a node lacks although it stayed up, but "
                                "only if another node goes down",
                                "writes spread past a dead node",
                                "Node {node} lacks a write after a death"))},
      .applies = changes_cluster,
      .make = make<Changes>};
}

}  // namespace hearsay::checks
