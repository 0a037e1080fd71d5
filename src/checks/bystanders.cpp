// Checks that healthy nodes do not declare each other dead while a partition lets one other node reach only a
// part of the cluster.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kBystanders = "bystanders";

class Bystanders final : public Check {
 public:
  explicit Bystanders(const Context& context) : Check(context) {
    for (NodeId node = 0; node < history_.nodes(); ++node) common_endpoints_.insert(node);
  }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* link = std::get_if<history::LinkChange>(&record)) {
      std::erase_if(common_endpoints_, [&](NodeId node) { return node != link->one && node != link->other; });
      cut_ = link->is_cut ? cut_ + 1 : cut_ - 1;
    }
    const bool is_half_cut = cut_ > 0 && cut_ + 1 < history_.nodes() && !common_endpoints_.empty();
    was_half_cut_ |= is_half_cut && std::holds_alternative<history::InstantEnd>(record);
    const auto* peer_view = std::get_if<history::ViewChange>(&record);
    if (peer_view == nullptr || peer_view->is_alive || !is_half_cut || !history_.is_up(peer_view->about))
      return;
    const auto cause = std::ranges::find_if(
        common_endpoints_, [&](NodeId node) { return node != peer_view->node && node != peer_view->about; });
    if (cause == common_endpoints_.end()) return;
    if (deaths_++ == 0) first_ = {*peer_view, *cause};
  }

  void finish(metrics::ProgramResult& run_result) const override {
    if (!first_ && common_endpoints_.empty())
      run_result.cannot_evaluate(kBystanders, "the links that were cut have no node in common");
    else if (!first_ && !was_half_cut_)
      run_result.cannot_evaluate(kBystanders, "no node reached only a part of the cluster");
    if (!first_) return;
    const auto& [death, cause] = *first_;
    run_result.add(
        kBystanders,
        {.text = fmt::format("while node {} reached only a part of the cluster, other nodes declared a "
                             "reachable peer dead {}. First, node {} declared node {} dead at {}",
                             cause, deaths_ == 1 ? "once" : format_count(deaths_, "time"), death.node,
                             death.about, format_time(death.at)),
         .kind = {"harms-bystanders",
                  "a node should not declare a peer dead that it can reach, only because a third one cannot"},
         .node = death.about,
         .at = death.at});
  }

 private:
  std::set<NodeId> common_endpoints_;  // The nodes that are an endpoint of every link that has ever been cut.
  NodeId cut_ = 0;                     // The number of links that are cut now.
  bool was_half_cut_ = false;
  std::uint64_t deaths_ = 0;
  std::optional<std::pair<history::ViewChange, NodeId>> first_;
};

/// Whether all faults are complete partitions, and nodes report full membership views. Any other fault could
/// itself explain a false death.
bool has_only_partitions(const scenario::Scenario& scenario) {
  return scenario::has_members(scenario) && !scenario::has_partial_views(scenario) &&
         !scenario.faults.empty() && std::ranges::all_of(scenario.faults, [](const scenario::Fault& fault) {
           return fault.effect == scenario::Effect::separates && !fault.spares_a_protocol() &&
                  fault.port == 0 && fault.opened_by.kind == scenario::Selector::Kind::all;
         });
}

}  // namespace

Kind bystanders() {
  MetricSpec metric = advisory(
      kBystanders,
      "1 if healthy nodes declare each other dead while another one reaches only a part of the cluster",
      "no healthy node is marked dead", "Node {node} is healthy, and is declared dead");
  metric.timeline = MetricSpec::TimelineKind::members;
  return {.name = "bystanders",
          .metrics = {metric},
          .applies = has_only_partitions,
          .needs = "this needs a server with \"members\", and partitions as its only faults",
          .make = make<Bystanders>};
}

}  // namespace hearsay::checks
