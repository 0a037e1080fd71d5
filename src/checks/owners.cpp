// With `owned`, no node may serve a version in the end that its owner no longer serves. The checks "delivery"
// and "maps" see to those that the owner does serve.

#include <fmt/format.h>

#include "base/shown.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

class Owners final : public Check {
 public:
  explicit Owners(const Context& context) : history_(context.history), holdings_(history_.holdings()) {}

  Tick settles() const override {
    for (Slot slot = 0; slot < holdings_.versions(); ++slot)
      if (!keepers_of(slot).empty()) return kNever;
    return 0;
  }

  void conclude(metrics::Programs& found) const override {
    if (holdings_.acknowledged() == 0) found.cannot_judge(kOrphans, "no node acknowledged a write");
    for (Slot slot = 0; slot < holdings_.versions(); ++slot)
      if (const std::vector<NodeId> keepers = keepers_of(slot); !keepers.empty())
        found.add(kOrphans, finding_of(slot, keepers));
  }

 private:
  /// The nodes that serve the version, though it is an orphan. None if its owner runs, but cannot be read.
  std::vector<NodeId> keepers_of(Slot slot) const {
    const NodeId owner = holdings_.write(slot).node;
    if (!holdings_.is_acknowledged(slot) || holdings_.write(slot).deletes ||
        !history_.debts().is_orphan(slot))
      return {};
    std::vector<NodeId> nodes = history_.witnesses();
    if (history_.lives().runs(owner) && std::ranges::count(nodes, owner) == 0) return {};
    std::erase_if(nodes, [&](NodeId node) { return !holdings_.trail(slot, node).held; });
    return nodes;
  }

  metrics::Finding finding_of(Slot slot, const std::vector<NodeId>& keepers) const {
    const NodeId owner = holdings_.write(slot).node;
    const bool is_back = history_.lives().runs(owner);
    const Tick went_down = history_.lives().last_end(owner).at;
    return {
        .text = fmt::format(
            "{} still serve{} version {} at the end, though its owner, node {}, went down at {}{}",
            nodes_in_words(keepers), keepers.size() == 1 ? "s" : "", slot + 1, owner, shown_time(went_down),
            is_back ? ", and came back without it" : " permanently"),
        .flaw = {"orphan", "a node should drop the writes that their owner no longer serves"},
        .version = Version{slot} + 1,
        .node = keepers.front(),
        .at = went_down,
        .scope = {.symptoms = {metrics::Symptom::lack}, .sides = {{owner}, keepers}, .is_repairable = true},
        .mark = is_back ? "of an earlier life" : "of a dead owner"};
  }

  const history::History& history_;
  const history::Holdings& holdings_;
};

}  // namespace

Kind owners() {
  return {.name = "owners",
          .figures = {{.name = kOrphans,
                       .meaning = "writes that nodes serve at the end of the run, though their owner is down "
                                  "or no longer serves them",
                       .plain = "no write outlives its owner",
                       .gravity = 1,
                       .may_mend = true,
                       .story = Figure::Story::version,
                       .title = "Node {node} still serves version {version}"}},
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
