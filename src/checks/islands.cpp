// No islands: if packets connect all members of a cluster at rest, they do so again after the faults. This
// needs no request. Most runs need no yardstick, since their last packets connect all.
// It sees only that a packet passes, and not whether a node accepts it.

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <optional>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/membership_views.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kIslands = "islands";

class Islands final : public Check {
 public:
  static constexpr Duration kFinalWindow = 30 * kSecond;
  static constexpr Duration kToMerge = 5 * kMinute;

  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record))
      is_silent_at_rest_ |= !fault_free->is_connected;
    if (history::enters(record, history::Phase::end)) {
      // Packets right after the faults may be the last ones, so only the later half of that time counts.
      since_ = std::max(std::midpoint(history_.phase().fault_free_since, history_.phase().at),
                        history_.phase().at - kFinalWindow);
      take_sample(history_.phase().at);
    }
    const auto* step = std::get_if<history::InstantEnd>(&record);
    if (step == nullptr || apart_.empty()) return;
    if (history_.phase().phase == history::Phase::rest)
      take_sample(step->at);
    else if (history_.islands_since(since_).empty())  // The split may still heal while clients write again.
      apart_.clear();
  }

  bool is_undecided() const override { return !apart_.empty() && now_ < since_ + kToMerge && !why_not(); }

  void finish(metrics::ProgramResult& run_result) const override {
    if (apart_.empty() || is_undecided()) return;
    if (const std::optional<std::string> why = why_not()) return run_result.cannot_evaluate(kIslands, *why);
    run_result.add(kIslands, {.text = fmt::format(
                                  "the cluster is split into islands: from {} to {}, after the faults, no "
                                  "packet passed between {} "
                                  "and the others. Without faults, packets connect all nodes within {}",
                                  format_time(since_), format_time(now_), nodes_in_words(apart_),
                                  format_time(kFinalWindow)),
                              .kind = {"islands", "a node should try a lost peer again"},
                              .node = apart_.front(),
                              .at = since_,
                              .scope = {{metrics::Symptom::peer_view}, {apart_}, since_, now_}});
  }

 private:
  void take_sample(Tick now) {
    now_ = now;
    apart_ = history_.islands_since(since_);
  }

  std::optional<std::string> why_not() const {
    if (is_silent_at_rest_) return "even without faults, packets do not connect all idle nodes";
    if (std::ranges::contains(context_.run_result.findings, kMembershipErrors, &metrics::Finding::metric))
      return "membership has not converged";
    if (history_.is_any_down() && history_.islands_since(0) == apart_)
      return "only a node that is down had connected them";
    if (std::ranges::all_of(apart_,
                            [this](NodeId node) { return history_.lifecycles().of(node).may_stay_outside; }))
      return fmt::format("node {} has changed, and may stay outside", apart_.front());
    return std::nullopt;
  }

  std::vector<NodeId> apart_;
  Tick since_ = 0;
  Tick now_ = 0;
  bool is_silent_at_rest_ = false;
};

}  // namespace

Kind islands() {
  static const std::string meaning = fmt::format(
      "1 if a run ends with {} in which no packet passes between two parts of the cluster, though without "
      "faults "
      "packets connect all servers within {}",
      format_time(Islands::kToMerge), format_time(Islands::kFinalWindow));
  MetricSpec metric =
      advisory(kIslands, meaning, "traffic connects all nodes again", "The cluster stays split",
               "this needs faults, and several servers with their own processes");
  metric.is_optional = true;
  return {.name = "islands",
          .metrics = {metric},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.server && !scenario::has_one_process(scenario) &&
                       scenario.cluster.nodes > 1 && !scenario.faults.empty();
              },
          .make = make<Islands>,
          .subject = "that packets pass"};
}

}  // namespace hearsay::checks
