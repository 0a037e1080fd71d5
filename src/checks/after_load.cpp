// Counts the traffic that servers send in the first 30 s of the recovery period. Many servers exchange their
// whole state only that often, so a short load would miss this traffic.

#include "checks/after_load.hpp"

#include <string_view>
#include <variant>

#include "checks/check.hpp"
#include "checks/traffic_count.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kPacketsAfterLoad = "packets_after";
constexpr std::string_view kBytesAfterLoad = "bytes_after";

class TrafficAfterLoad final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (history::enters(record, history::Phase::wait) && end_ == kNever)
      end_ = history_.phase().at + kTimeAfterLoad;
    const bool is_open = end_ != kNever && history_.phase().phase != history::Phase::after;
    count_.observe(record, is_open ? kBeforeAllTime : kNever, end_);
    if (!is_open) return;
    if (const auto* step = std::get_if<history::InstantEnd>(&record)) is_complete_ = step->at >= end_;
  }

  void finish(metrics::ProgramResult& run_result) const override {
    if (!is_complete_) return;
    run_result.measure(kPacketsAfterLoad).add(count_.packets);
    run_result.measure(kBytesAfterLoad).add(count_.bytes);
  }

 private:
  Tick end_ = kNever;
  bool is_complete_ = false;
  TrafficCount count_;
};

MetricSpec metric_after_load(std::string_view name, std::string_view meaning, std::string_view label,
                             std::string_view counted) {
  return {.name = name,
          .meaning = meaning,
          .plain = label,
          .total = MetricSpec::Total::mean,
          .zero = MetricSpec::Zero::never,
          .label = label,
          .none = R"(the run ended sooner; set watch = "30s" in [clients])",
          .is_traffic = true,
          .counted = counted,
          .rank = 9};
}

}  // namespace

Kind after_load() {
  return {
      .name = "after_load",
      .metrics = {metric_after_load(kPacketsAfterLoad,
                                    "the packets that servers send in the first 30 s of the recovery period",
                                    "packets after load", "packets"),
                  metric_after_load(kBytesAfterLoad,
                                    "the bytes of these packets, with the headers of IP and UDP or TCP",
                                    "bytes after load", "bytes")},
      .applies = scenario::has_background_traffic,
      .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
      .make = make<TrafficAfterLoad>};
}

}  // namespace hearsay::checks
