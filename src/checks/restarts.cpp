// Detects restart loops. Under a restart policy an exit is no crash, but a node must eventually stay up.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class Restarts final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* const exit = std::get_if<history::NodeChange>(&record);
    if (exit != nullptr && exit->is_killed() && !exit->is_supervised_exit()) exits_.erase(exit->node);
    if (exit == nullptr || !exit->is_supervised_exit() || exit->by != kNoFault || !history_.has_begun())
      return;
    if (exit->is_restarted) exits_[exit->node].push_back(*exit);
    if ((exit->is_restarted || history_.node_requirements(exit->node).is_member) &&
        !std::exchange(has_warned_, true))
      context_.run_result.add(
          kWarning, {.text = fmt::format("node {} {} at {}, which its restart policy allows{}", exit->node,
                                         exit->exit.value().words, format_time(exit->at), exit->last_words),
                     .kind = {"exits", "a node should keep running"},
                     .node = exit->node,
                     .at = exit->at,
                     .scope = {{metrics::Symptom::exit}}});
  }

  Tick settles() const override {
    Tick latest = 0;
    for (const auto& [node, exits] : exits_) latest = std::max(latest, may_exit_until(exits));
    return latest;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    constexpr std::ptrdiff_t kAgainAndAgain = 3;
    const history::PhaseChange& end = history_.phase();
    for (const auto& [node, exits] : exits_) {
      const auto count =
          std::ranges::count_if(exits, [&](const auto& each) { return each.at > end.fault_free_since; });
      if (count < kAgainAndAgain || may_exit_until(exits) <= end.at) continue;
      const history::NodeChange& last = exits.back();
      run_result.add(
          kCrashes,
          {.text = fmt::format(
               "node {} exits again and again: {} times since the faults ended. It last {} at {}{}", node,
               count, last.exit.value().words, format_time(last.at), last.last_words),
           .kind = {"restart-loop", "a node that is started again should stay up once the faults are over"},
           .node = node,
           .at = last.at,
           .log = last.log,
           .scope = {{metrics::Symptom::exit, metrics::Symptom::failed_start}},
           .mark = last.exit.value().words,
           .takes_out = node});
    }
  }

 private:
  /// Returns until when the node may still be in a restart loop. It has left the loop once it has stayed up
  /// for three times the interval between its last exits. Long and short incarnations may alternate, so the
  /// interval before the last one also counts, unless it may have begun with a fault.
  Tick may_exit_until(const std::vector<history::NodeChange>& exits) const {
    if (exits.size() < 2) return 0;
    const auto last = exits.rbegin();
    Duration gap = last[0].at - last[1].at;
    if (exits.size() > 2 && last[2].at > history_.phase().fault_free_since)
      gap = std::max(gap, last[1].at - last[2].at);
    return last[0].at + 3 * gap;
  }

  // By node: its exits since a fault last took it down.
  std::map<NodeId, std::vector<history::NodeChange>> exits_;
  bool has_warned_ = false;
};

}  // namespace

Kind restarts() {
  return {
      .name = "restarts",
      .applies =
          [](const scenario::Scenario& scenario) { return scenario::has_restart_policy(scenario.programs); },
      .make = make<Restarts>};
}

}  // namespace hearsay::checks
