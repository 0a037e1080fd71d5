// Names the write of a run that took longest to reach a node. That explains a worse latency or commit rate.

#include <fmt/format.h>

#include <tuple>

#include "base/formatting.hpp"
#include "checks/blame.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class SlowestWrite final : public Check {
 public:
  explicit SlowestWrite(const Context& context)
      : context_(context), observed_(context.history.observed_versions()) {}

  void conclude(metrics::ProgramResult& found) const override {
    const history::History& history = context_.history;
    const std::vector<NodeId> nodes = history.witnesses();
    std::optional<std::tuple<Duration, VersionIndex, NodeId>> slowest;
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      if (!observed_.is_acknowledged(index) || !history.required_writes().is_counted(index)) continue;
      // A map need not show a value that a later one has replaced.
      const std::vector<NodeId> lacking = scenario::is_map(context_.scenario)
                                              ? std::vector<NodeId>()
                                              : history.required_writes().of(index, nodes).sure;
      for (const NodeId node : nodes) {
        const Tick seen = observed_.trail(index, node).seen;
        if (seen == kNever && std::ranges::count(lacking, node) == 0) continue;
        const Duration time = seen == kNever ? kNever : seen - observed_.write(index).asked;
        if (!slowest || time > std::get<0>(*slowest)) slowest = {time, index, node};
      }
    }
    if (!slowest) return;
    const auto [time, index, node] = *slowest;
    found.worst_cases.push_back({std::string(kSlowestWrite),
                                 arrival_in_words(context_, index, node, observed_.trail(index, node).seen)});
  }

 private:
  Context context_;
  const history::ObservedVersions& observed_;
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
