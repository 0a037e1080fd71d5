// Checks that the cluster does not stay split: if packets connect all members of an idle cluster without
// faults, they must do so again after the faults. The check needs no request in the description. Most runs
// need no fault-free reference run either, since their last packets connect all members. It sees only that a
// packet is delivered, and not whether the node accepts it.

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
  static constexpr Duration kMinSplitDuration = 5 * kMinute;

  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record))
      is_silent_at_rest_ |= !fault_free->is_connected;
    if (history::enters(record, history::Phase::end)) {
      // The packets right after the faults may be the last that ever pass, so only the later half of the
      // recovery period counts.
      since_ = std::max(std::midpoint(history_.phase().fault_free_since, history_.phase().at),
                        history_.phase().at - kFinalWindow);
      take_sample(history_.phase().at);
    }
    const auto* step = std::get_if<history::InstantEnd>(&record);
    if (step == nullptr || apart_.empty()) return;
    if (history_.phase().phase == history::Phase::rest) take_sample(step->at);
    // The split may still heal during the new writes after the final read.
    else if (history_.islands_since(since_).empty())
      apart_.clear();
  }

  bool is_undecided() const override {
    return !apart_.empty() && now_ < since_ + kMinSplitDuration && !why_not();
  }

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
      format_time(Islands::kMinSplitDuration), format_time(Islands::kFinalWindow));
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
