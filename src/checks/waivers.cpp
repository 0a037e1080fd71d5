// An invariant can state which nodes it depends on, with the keys `needs_all`, `needs_any` and
// `needs_quorum`. If those nodes are lost, its violations are waived, and fail no run. This check records
// such violations, because a comparison reports a regression if the baseline kept the invariant under the
// same faults.

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/invariants.hpp"

namespace hearsay::checks {
namespace {

bool may_be_waived(const scenario::RequestSpec& request) {
  return request.needs_all || request.needs_any || request.needs_quorum;
}

class Waivers final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* const reply = std::get_if<history::InvariantReply>(&record);
    if (reply == nullptr || !history_.has_begun()) return;
    const auto& [name, ask] = *invariants_of(scenario_, reply->node).find(reply->invariant);
    if (!reply->why_waived.empty())
      waived_[{name, reply->node}] = {&ask, std::string(reply->why_waived)};
    else if (!ask.is_always)
      waived_.erase({name, reply->node});
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    std::set<std::string_view> names;
    for (const auto& [key, waiver] : waived_) {
      const auto [name, node] = key;
      if ((!waiver.request->is_always && !history_.is_up(node)) || !names.insert(name).second) continue;
      if (!waiver.request->only_warns)
        run_result.measure(stats_of_waivers(waiver.request->is_always ? kBreaches : kBroken)).add(1);
      run_result.bounds.try_emplace(
          "the invariant " + quote(name),
          fmt::format("node {} violates it, but that is tolerated, since {}", node, waiver.why));
      run_result.add(kWaived, {.text = fmt::format(
                                   "node {} violates the invariant {}. A single run tolerates that, since {}",
                                   node, quote(name), waiver.why),
                               .kind = {"waived-invariant"},
                               .node = node,
                               .at = history_.phase().at,
                               .mark = std::string(name)});
    }
    run_result.measure(kWaived).add(std::ssize(names));
  }

 private:
  struct Waiver {
    const scenario::RequestSpec* request = nullptr;
    std::string why;
  };

  std::map<std::pair<std::string_view, NodeId>, Waiver> waived_;
};

}  // namespace

Kind waivers() {
  return {
      .name = "waivers",
      .metrics =
          {{.name = kWaived,
            .meaning =
                R"(invariant violations that are tolerated, since nodes of "needs_all", "needs_any" or "needs_quorum" are lost)",
            .plain = "tolerated invariant violations",
            .zero = MetricSpec::Zero::never,
            .title = "Node {node} violates an invariant, which is tolerated",
            .is_optional = true}},
      .applies = [](const scenario::Scenario& scenario) { return has_invariants(scenario, may_be_waived); },
      .make = make<Waivers>};
}

}  // namespace hearsay::checks
