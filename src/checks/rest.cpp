// After the faults, the traffic of servers returns to what it is without them. Each window of three minutes
// must be far busier than the busiest one of a fault-free run, so a periodic exchange is no storm. Most runs
// need no fault-free run: they end as quiet as they were before their first fault.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judge.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kTraffic = "traffic";
constexpr std::string_view kSteadyTraffic = "steady_traffic";

class Rest final : public Check {
 public:
  explicit Rest(const Context& context) : context_(context), history_(context.history) {
    for (const scenario::Fault& fault : context.scenario.faults)
      first_fault_ = std::min(first_fault_, fault.window.at);
  }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record)) fault_free_ = *fault_free;
    if (const auto* change = std::get_if<history::PhaseChange>(&record);
        change != nullptr && change->phase == history::Phase::end) {
      end_ = *change;
      why_not_ = why_not_judged();
      has_rested_ =
          sent_.size() <= before_ + before_ / 2 && expectation_on(kRestless, context_.scenario) == nullptr;
    }
    if (const auto* message = std::get_if<history::Message>(&record);
        message != nullptr && message->what == history::Message::Type::sent)
      sent_.push_back({message->at, message->from, message->to});
    const auto* step = std::get_if<history::InstantEnd>(&record);
    if (step == nullptr) return;
    now_ = step->at;
    while (!sent_.empty() && sent_.front().at <= step->at - kWindow) {
      earlier_.push_back(sent_.front());
      sent_.pop_front();
    }
    while (!earlier_.empty() && earlier_.front().at <= step->at - 3 * kWindow) earlier_.pop_front();
    if (history_.has_begun() && step->at < first_fault_)
      before_ = sent_.size() * kWindow / std::clamp(first_fault_, kSecond, kWindow);
    if (history_.phase().phase != history::Phase::rest) return;
    has_rested_ |= !is_loud();
    if (is_in_doubt() && fault_free_.has_writes && step->at >= end_.at + kToRest) storm_ = storm(step->at);
  }

  void conclude(metrics::ProgramResult& found) const override {
    found.measure(kTraffic).add(static_cast<std::int64_t>(sent_.size()));
    found.measure(kSteadyTraffic).add(steady_packets());
  }

  bool is_in_doubt() const override { return why_not_.empty() && !has_rested_ && !storm_ && is_loud(); }

  void finish(metrics::ProgramResult& found) const override {
    if (!why_not_.empty()) found.cannot_judge(kRestless, why_not_);
    if (storm_) found.add(kRestless, *storm_);
    if (!fault_free_.has_writes && (found.cut_short || !mistakes_in(found).empty())) note_exchange(found);
  }

 private:
  static constexpr Duration kWindow = history::FaultFreeReference::kWindow;
  static constexpr Duration kToRest = 3 * kMinute;

  struct Sent {
    Tick at;
    NodeId from;
    NodeId to;
  };

  /// No run without faults is a yardstick for these clusters.
  std::string why_not_judged() const {
    const std::vector<scenario::Fault>& faults = context_.scenario.faults;
    if (faults.empty()) return "the run has no faults";
    if (std::ranges::any_of(faults, [](const scenario::Fault& fault) { return fault.has("command"); }))
      return "another release may send more by design";
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (const history::NodeLifecycles::Lifecycle& incarnation = history_.lifecycles().of(node);
          (!history_.is_up(node) && !incarnation.has_finished) || incarnation.may_stay_outside)
        return fmt::format("node {} is down or has changed, so others may keep contacting it", node);
    return "";
  }

  /// Adds up what each node has sent in its quietest of the last three windows. The phase of a slower timer
  /// does not change that.
  std::int64_t steady_packets() const {
    constexpr Duration kWindows = 3;
    std::map<NodeId, std::array<std::int64_t, kWindows>> by_sender;
    for (const Sent& each : sent_) ++by_sender[each.from][0];
    for (const Sent& each : earlier_) ++by_sender[each.from][each.at > now_ - 2 * kWindow ? 1 : 2];
    const Duration whole = std::clamp<Duration>(now_ / kWindow, 1, kWindows);
    std::int64_t packets = 0;
    for (const auto& [node, windows] : by_sender)
      packets += *std::min_element(windows.begin(), windows.begin() + whole);
    return packets;
  }

  bool is_loud() const { return sent_.size() > fault_free_.packets + fault_free_.packets / 2 + 2; }

  metrics::Finding storm(Tick now) const {
    std::map<std::pair<NodeId, NodeId>, std::size_t> by_link;
    for (const Sent& each : sent_) ++by_link[{each.from, each.to}];
    const auto [link, max] =
        *std::ranges::max_element(by_link, {}, [](const auto& each) { return each.second; });
    return {.text = fmt::format(
                "a traffic storm: {} after the faults, nodes still send {} in {}, {} of them "
                "{}to node {}. Without faults they send {}",
                format_time((now - end_.fault_free_since) / kSecond * kSecond),
                format_count(sent_.size(), "packet"), format_time(kWindow), max,
                link.first == kInitiator ? "" : fmt::format("from node {} ", link.first), link.second,
                fault_free_.packets == 0 ? "none" : fmt::format("at most {}", fault_free_.packets)),
            .kind = {"storm", "a node should stop sending what all others have"},
            .node = link.first,
            .at = end_.at};
  }

  /// A run that fails or spends its budget is not compared with a fault-free one. It still names two nodes
  /// that alone send far more than the whole cluster did before the faults.
  void note_exchange(metrics::ProgramResult& found) const {
    constexpr std::size_t kMinEachWay = 100;
    const Tick fault_free_since = history_.disturbances().fault_free_since();
    if (first_fault_ < kSecond) return;  // Nothing shows the usual rate.
    if (!why_not_judged().empty() || !history_.is_waiting() || fault_free_since > now_ - kWindow) return;
    std::map<std::pair<NodeId, NodeId>, std::array<std::size_t, 2>> by_pair;
    for (const Sent& each : sent_) ++by_pair[std::minmax(each.from, each.to)][each.from < each.to ? 0 : 1];
    const auto answered = [](const auto& each) { return std::ranges::min(each.second); };
    const auto busiest = std::ranges::max_element(by_pair, {}, answered);
    if (busiest == by_pair.end() || answered(*busiest) < std::max(kMinEachWay, before_)) return;
    found.add(kWarning,
              {.text = fmt::format("nodes {} and {} still exchange {} packets a second, {} after the faults",
                                   busiest->first.first, busiest->first.second,
                                   (busiest->second[0] + busiest->second[1]) / (kWindow / kSecond),
                                   format_time((now_ - fault_free_since) / kSecond * kSecond)),
               .kind = kEndlessExchange,
               .node = busiest->first.first});
  }

  Context context_;
  const history::History& history_;
  std::deque<Sent> sent_;     // in the last window
  std::deque<Sent> earlier_;  // in the two windows before it
  history::FaultFreeReference fault_free_ = {false};
  history::PhaseChange end_ = {0, history::Phase::end};
  Tick now_ = 0;
  Tick first_fault_ = kNever;
  std::size_t before_ = 0;  // the packets of a window, at the rate just before the first fault
  std::string why_not_;
  bool has_rested_ = false;
  std::optional<metrics::Finding> storm_;
};

}  // namespace

Kind rest() {
  return {
      .name = "rest",
      .metrics = {{.name = kTraffic,
                   .meaning = "the packets of servers in the last 10 s of a run, when they should be idle",
                   .plain = "idle packets",
                   .zero = MetricSpec::Zero::never,
                   .label = "packets at rest",
                   .is_traffic = true,
                   .rank = 8,
                   .harmless = MetricSpec::Cause::timer_phase,
                   .net = kSteadyTraffic},
                  of_usage(wished(kRestless,
                                  "traffic storm: 1 if servers send far more than without faults, for "
                                  "minutes after they have recovered",
                                  "no traffic storm", "A traffic storm does not end"))},
      .applies = scenario::never_rests,
      .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
      .make = make<Rest>,
      .subject = "storms"};
}

}  // namespace hearsay::checks
