// Describes the write of a run that took longest to commit, and one that some node never showed. A comparison
// uses them to explain a worse latency, commit rate or fraction of nodes reached.

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "checks/check.hpp"
#include "checks/evaluation/attribution.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class SlowestWrite final : public Check {
 public:
  using Check::Check;

  void conclude(metrics::ProgramResult& run_result) const override {
    const std::vector<NodeId> nodes = context_.history.readable_nodes();
    // A map need not show a value that was overwritten.
    const bool is_map = scenario::is_map(context_.scenario);
    std::optional<Arrival> slowest;
    std::optional<Arrival> unseen;
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      if (!observed_.is_acknowledged(index)) continue;
      for (const NodeId node : nodes)
        if (!unseen && !is_map && seen({index, node}) == kNever) unseen = {index, node};
      const std::optional<Arrival> last = commit_of(index, nodes, is_map);
      if (last && (!slowest || time_of(*last) > time_of(*slowest))) slowest = last;
    }
    for (const auto& [metric, arrival] :
         {std::pair(kSlowestWrite, slowest), {kUnobservedWrite, unseen ? unseen : slowest}})
      if (arrival)
        run_result.worst_cases.push_back(
            {std::string(metric), arrival_in_words(context_, arrival->index, arrival->node, seen(*arrival))});
  }

 private:
  struct Arrival {
    VersionIndex index;
    NodeId node;
  };

  Tick seen(Arrival arrival) const { return observed_.trail(arrival.index, arrival.node).seen; }

  Duration time_of(Arrival arrival) const {
    return seen(arrival) == kNever ? kNever : seen(arrival) - observed_.write(arrival.index).asked;
  }

  /// Returns the last arrival of the write that its commit had to wait for. Returns nothing if the write does
  /// not count for the latencies.
  std::optional<Arrival> commit_of(VersionIndex index, std::vector<NodeId> nodes, bool is_map) const {
    const history::RequiredWrites required = context_.history.required_writes();
    const history::NodesMissingWrite missing_nodes = required.of(index, nodes);
    if (is_map ? !required.is_counted(index) : !missing_nodes.is_counted) return {};
    std::erase_if(nodes, [&](NodeId node) {
      return seen({index, node}) == kNever && (is_map || !std::ranges::contains(missing_nodes.sure, node));
    });
    std::ranges::stable_sort(nodes, {}, [&](NodeId node) { return seen({index, node}); });
    for (auto last = nodes.begin(); last != nodes.end(); ++last) {
      const Tick at = seen({index, *last});
      if (std::all_of(last + 1, nodes.end(),
                      [&](NodeId node) { return at == kNever || is_spared(node, at); }))
        return Arrival{index, *last};
    }
    return {};
  }

  bool is_spared(NodeId node, Tick at) const {
    const history::Outages::Absence* const absence = context_.history.outages().absence(node, at);
    return context_.scenario.cluster.commit == scenario::CommitRule::alive && absence != nullptr &&
           absence->from <= at;
  }
};

}  // namespace

Kind slowest_write() {
  return {.name = "slowest write",
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.plan.is_checked && scenario.publish.versions > 0;
              },
          .make = make<SlowestWrite>};
}

}  // namespace hearsay::checks
