// Checks that the traffic of servers returns to its normal level after the faults. Traffic is counted in
// windows of 10 s. It is a storm only if every window for three minutes is far busier than the busiest window
// of a fault-free reference run, so a periodic exchange is no storm. Most runs need no reference run, since
// they end with as little traffic as they had before their first fault. If that begins earlier, the first
// second counts instead, but only up to 20 packets per node, since a storm may have begun already.
//
// A correct node may keep contacting a peer that is down or has moved. So only the packets among the other
// nodes count.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kTraffic = "traffic";
constexpr std::string_view kSteadyTraffic = "steady_traffic";

class Rest final : public Check {
 public:
  explicit Rest(const Context& context) : Check(context) {
    for (const scenario::Fault& fault : context.scenario.faults)
      first_fault_ = std::min(first_fault_, fault.window.at);
  }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record)) fault_free_ = *fault_free;
    if (history::enters(record, history::Phase::end)) note_end();
    if (const auto* message = std::get_if<history::Message>(&record);
        message != nullptr && message->what == history::Message::Type::sent)
      counted_ += counts(sent_.emplace_back(Sent{message->at, message->from, message->to})) ? 1U : 0U;
    const auto* step = std::get_if<history::InstantEnd>(&record);
    if (step == nullptr) return;
    now_ = step->at;
    while (!sent_.empty() && sent_.front().at <= step->at - kWindow) {
      counted_ -= counts(sent_.front()) ? 1U : 0U;
      earlier_.push_back(sent_.front());
      sent_.pop_front();
    }
    while (!earlier_.empty() && earlier_.front().at <= step->at - 3 * kWindow) earlier_.pop_front();
    if (history_.has_begun() && step->at < std::max(first_fault_, kSecond))
      before_ = sent_.size() * kWindow / std::clamp(first_fault_, kSecond, kWindow);
    if (history_.phase().phase != history::Phase::rest) return;
    has_rested_ |= !is_above_normal();
    if (is_undecided() && fault_free_ && fault_free_->has_writes && step->at >= end_.at + kMinStormDuration)
      storm_ = storm(step->at);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    run_result.measure(kTraffic).add(static_cast<std::int64_t>(sent_.size()));
    run_result.measure(kSteadyTraffic).add(steady_packets());
  }

  bool is_undecided() const override { return !why_not_ && !has_rested_ && !storm_ && is_above_normal(); }

  bool needs_reference() const override { return exchange_ && !fault_free_; }

  /// Reports a storm. A run that fails or exhausts its work budget ends without the three minutes of
  /// observation that a storm needs. It still gets a warning if two nodes alone exchange more packets than
  /// the whole cluster sends without faults.
  void finish(metrics::ProgramResult& run_result) const override {
    if (why_not_) run_result.cannot_evaluate(kRestless, *why_not_);
    if (detached_node_)
      run_result.cannot_evaluate(
          kRestless, fmt::format("node {} has moved or stays outside, so others may keep contacting it",
                                 *detached_node_));
    if (storm_) run_result.add(kRestless, *storm_);
    if (exchange_ && is_undecided() && fault_free_ && exchange_->each_way > fault_free_->packets &&
        (run_result.cut_short || !violations_in(run_result).empty()))
      run_result.add(kWarning, finding_of(*exchange_));
  }

 private:
  static constexpr Duration kWindow = history::FaultFreeReference::kWindow;
  static constexpr Duration kMinStormDuration = 3 * kMinute;
  static constexpr std::size_t kFewPerNode = 200;  // Packets in one window.

  struct Sent {
    Tick at;
    NodeId from;
    NodeId to;
  };

  /// Two nodes that have sent each other at least `each_way` packets in each recent window since the faults.
  struct Exchange {
    std::pair<NodeId, NodeId> nodes;
    std::size_t each_way;
    std::size_t in_last_window;
  };

  void note_end() {
    end_ = history_.phase();
    for (NodeId node = 0; node < history_.nodes(); ++node) {
      const history::NodeLifecycles::Lifecycle& lifecycle = history_.lifecycles().of(node);
      const bool is_down = !history_.is_up(node) && !lifecycle.has_finished;
      const bool is_outside = lifecycle.may_stay_outside &&
                              (!lifecycle.has_rejoined || history_.lifecycles().last_end(node).moves);
      if (is_down || is_outside) absent_.insert(node);
      if (is_outside && !is_down) detached_node_ = node;
      changed_ += is_down || lifecycle.may_stay_outside ? 1U : 0U;
    }
    counted_ = static_cast<std::size_t>(std::ranges::count_if(sent_, std::bind_front(&Rest::counts, this)));
    why_not_ = why_not_evaluated();
    const std::size_t harmless = before_ + before_ / 2;
    has_rested_ = counted_ <= (first_fault_ < kSecond ? std::min(harmless, kFewPerNode * history_.nodes())
                                                      : harmless) &&
                  expectation_on(kRestless, context_.scenario) == nullptr;
    if (is_undecided()) exchange_ = busiest_exchange();
  }

  bool counts(const Sent& packet) const {
    return absent_.empty() || (!absent_.contains(packet.from) && !absent_.contains(packet.to));
  }

  /// Returns why the traffic cannot be compared with that of a fault-free run, or nothing if it can.
  std::optional<std::string> why_not_evaluated() const {
    const std::vector<scenario::Fault>& faults = context_.scenario.faults;
    if (faults.empty()) return "the run has no faults";
    if (std::ranges::any_of(faults,
                            [](const scenario::Fault& fault) { return fault.traits().command != nullptr; }))
      return "another release may send more by design";
    if (changed_ > 0 && changed_ + 2 > history_.nodes())
      return "fewer than two nodes are up and have kept their place";
    return std::nullopt;
  }

  /// Returns the sum, over all nodes, of the fewest packets that the node sent in any of the last three
  /// windows. The phase of a slow timer does not affect this number.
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

  std::uint64_t usual() const { return fault_free_ ? fault_free_->packets : 0; }
  bool is_above_normal() const { return counted_ > usual() + usual() / 2 + 2; }

  metrics::Finding storm(Tick now) const {
    std::map<std::pair<NodeId, NodeId>, std::size_t> by_link;
    for (const Sent& each : sent_)
      if (counts(each)) ++by_link[{each.from, each.to}];
    const auto [link, max] =
        *std::ranges::max_element(by_link, {}, [](const auto& each) { return each.second; });
    return {.text = fmt::format("a traffic storm: {} after the faults, {} still send {} in {}, {} of them "
                                "{}to node {}. Without faults {} send {}",
                                format_time((now - end_.fault_free_since) / kSecond * kSecond),
                                absent_.empty() ? "nodes" : "the remaining nodes",
                                format_count(counted_, "packet"), format_time(kWindow), max,
                                link.first == kInitiator ? "" : fmt::format("from node {} ", link.first),
                                link.second, absent_.empty() ? "they" : "all nodes",
                                usual() == 0 ? "none" : fmt::format("at most {}", usual())),
            .kind = {"storm", "a node should stop sending what all others have"},
            .node = link.first,
            .at = end_.at};
  }

  /// Returns the pair of nodes that exchange the most packets, if that is many. Each pair is rated by its
  /// least busy window, so a burst from a slow timer does not count.
  std::optional<Exchange> busiest_exchange() const {
    constexpr std::size_t kMinEachWay = 100;
    const Tick fault_free_since = history_.disturbances().fault_free_since();
    if (fault_free_since > now_ - kWindow) return {};
    const auto windows = static_cast<std::size_t>(std::min<Duration>((now_ - fault_free_since) / kWindow, 3));
    // By pair of nodes: the packets in each window and direction.
    std::map<std::pair<NodeId, NodeId>, std::array<std::size_t, 6>> by_pair;
    for (const std::deque<Sent>* packets : {&sent_, &earlier_})
      for (const Sent& each : *packets)
        if (const auto window = static_cast<std::size_t>(std::max<Duration>(now_ - each.at, 0) / kWindow);
            window < windows && counts(each))
          ++by_pair[std::minmax(each.from, each.to)].at(2 * window + (each.from < each.to ? 0 : 1));
    std::optional<Exchange> busiest;
    for (const auto& [nodes, packets] : by_pair)
      if (const std::size_t each_way = std::ranges::min(std::span(packets).first(2 * windows));
          each_way >= (busiest ? busiest->each_way + 1 : kMinEachWay))
        busiest = {nodes, each_way, packets[0] + packets[1]};
    return busiest;
  }

  metrics::Finding finding_of(const Exchange& exchange) const {
    const Duration after = end_.at - std::min(end_.at, history_.disturbances().fault_free_since());
    return {.text = fmt::format("nodes {} and {} still exchange {} packets a second, {} after the faults",
                                exchange.nodes.first, exchange.nodes.second,
                                exchange.in_last_window / (kWindow / kSecond),
                                format_time(after / kSecond * kSecond)),
            .kind = kEndlessExchange,
            .node = exchange.nodes.first};
  }

  std::deque<Sent> sent_;     // The packets of the latest window.
  std::deque<Sent> earlier_;  // The packets of the two windows before that.
  std::set<NodeId> absent_;   // The nodes that are down at the end, or may be detached from the cluster.
  std::optional<NodeId> detached_node_;  // A node of `absent_` that is up, if there is one.
  NodeId changed_ = 0;       // The number of nodes that are down, or were moved, wiped or removed.
  std::size_t counted_ = 0;  // The number of packets in `sent_` between nodes that are not in `absent_`.
  std::optional<history::FaultFreeReference> fault_free_;
  history::PhaseChange end_ = {0, history::Phase::end};
  Tick now_ = 0;
  Tick first_fault_ = kNever;
  std::size_t before_ = 0;  // The packets per window just before the first fault.
  std::optional<std::string> why_not_;
  bool has_rested_ = false;
  std::optional<metrics::Finding> storm_;
  std::optional<Exchange> exchange_;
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
                  of_usage(advisory(kRestless,
                                    "traffic storm: 1 if servers send far more than without faults, for "
                                    "minutes after they have recovered",
                                    "no traffic storm", "A traffic storm does not end"))},
      .applies = scenario::has_background_traffic,
      .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
      .make = make<Rest>,
      .subject = "storms"};
}

}  // namespace hearsay::checks
