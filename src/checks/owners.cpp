// Checks for orphans. With `owned = true`, a write belongs to the node that acknowledged it, and at the end
// no node may serve a write that its owner no longer serves. delivery.cpp and maps.cpp check the writes that
// the owner does serve.

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class Owners final : public Check {
 public:
  using Check::Check;

  Tick settles() const override {
    for (VersionIndex index = 0; index < observed_.versions(); ++index)
      if (!keepers_of(index).empty()) return kNever;
    return 0;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (observed_.acknowledged() == 0) run_result.cannot_evaluate(kOrphans, "no node acknowledged a write");
    for (VersionIndex index = 0; index < observed_.versions(); ++index)
      if (const std::vector<NodeId> keepers = keepers_of(index); !keepers.empty())
        run_result.add(kOrphans, finding_of(index, keepers));
  }

 private:
  /// Returns the nodes that serve the write although it is an orphan. The result is empty if the owner is
  /// running but cannot be read.
  std::vector<NodeId> keepers_of(VersionIndex index) const {
    const NodeId owner = observed_.write(index).node;
    if (!observed_.is_acknowledged(index) || observed_.write(index).deletes ||
        !history_.required_writes().is_orphan(index))
      return {};
    std::vector<NodeId> nodes = history_.readable_nodes();
    if (history_.lifecycles().runs(owner) && !std::ranges::contains(nodes, owner)) return {};
    std::erase_if(nodes, [&](NodeId node) { return !observed_.trail(index, node).held; });
    return nodes;
  }

  metrics::Finding finding_of(VersionIndex index, const std::vector<NodeId>& keepers) const {
    const NodeId owner = observed_.write(index).node;
    const bool is_back = history_.lifecycles().runs(owner);
    const Tick went_down = history_.lifecycles().last_end(owner).at;
    return {.text = fmt::format(
                "{} still serve{} write {} at the end, though its owner, node {}, went down at {}{}",
                nodes_in_words(keepers), keepers.size() == 1 ? "s" : "", index + 1, owner,
                format_time(went_down), is_back ? ", and came back without it" : ", and stayed down"),
            .kind = {"orphan", "a node should drop the writes that their owner no longer serves"},
            .version = Version{index} + 1,
            .node = keepers.front(),
            .at = went_down,
            .scope = {.symptoms = {metrics::Symptom::missing_data},
                      .sides = {{owner}, keepers},
                      .is_repairable = true},
            .mark = is_back ? "of an earlier life" : "of a dead owner"};
  }
};

}  // namespace

Kind owners() {
  return {.name = "owners",
          .metrics = {{.name = kOrphans,
                       .meaning = "writes that nodes serve at the end of the run, though their owner is down "
                                  "or no longer serves them",
                       .plain = "no write outlives its owner",
                       .priority = 1,
                       .may_recover = true,
                       .timeline = MetricSpec::TimelineKind::version,
                       .title = "Node {node} still serves write {version}",
                       .breach = "it is",
                       .item = "orphaned write"}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.owned && scenario.publish.versions > 0;
              },
          .needs = "writes have no owners; this needs owned = true in [nodes]",
          .make = make<Owners>,
          .subject = "versions that outlive their owner",
          .request = "read"};
}

}  // namespace hearsay::checks
