// Names the write of a run that took longest to reach a node. That explains a worse latency or commit rate.

#include <fmt/format.h>

#include <tuple>

#include "base/shown.hpp"
#include "checks/blame.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

class SlowestWrite final : public Check {
 public:
  explicit SlowestWrite(const Context& context) : context_(context), holdings_(context.history.holdings()) {}

  void conclude(metrics::Programs& found) const override {
    const history::History& history = context_.history;
    const std::vector<NodeId> nodes = history.witnesses();
    std::optional<std::tuple<Duration, Slot, NodeId>> slowest;
    for (Slot slot = 0; slot < holdings_.versions(); ++slot) {
      if (!holdings_.is_acknowledged(slot) || !history.debts().is_owed(slot)) continue;
      // A map need not show a value that a later one has replaced.
      const std::vector<NodeId> lacking =
          scenario::is_map(context_.scenario) ? std::vector<NodeId>() : history.debts().of(slot, nodes).sure;
      for (const NodeId node : nodes) {
        const Tick seen = holdings_.trail(slot, node).seen;
        if (seen == kNever && std::ranges::count(lacking, node) == 0) continue;
        const Duration time = seen == kNever ? kNever : seen - holdings_.write(slot).asked;
        if (!slowest || time > std::get<0>(*slowest)) slowest = {time, slot, node};
      }
    }
    if (!slowest) return;
    const auto [time, slot, node] = *slowest;
    found.worst_cases.push_back({std::string(kSlowestWrite),
                                 arrival_in_words(history, slot, node, holdings_.trail(slot, node).seen)});
  }

 private:
  Context context_;
  const history::Holdings& holdings_;
};

}  // namespace

Kind slowest_write() {
  return {.name = "slowest write",
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.is_checked && scenario.publish.versions > 0;
              },
          .make = make<SlowestWrite>};
}

}  // namespace hearsay::checks
