// Counts the traffic that servers send from the first fault to the end of the run. The other traffic metrics
// count in fixed intervals, and so can miss a storm that occurs when a partition heals.

#include <algorithm>

#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "checks/traffic_count.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kBytesSinceFault = "bytes_since_fault";
constexpr std::string_view kTimeSinceFault = "time_since_fault";

class TrafficSinceFault final : public Check {
 public:
  explicit TrafficSinceFault(const Context& context) : Check(context) {
    for (const scenario::Fault& fault : context.scenario.faults)
      if (!fault.when) begin_ = std::min(begin_, fault.window.at);
    if (context.scenario.faults.empty()) begin_ = 0;
  }

  /// The phases after `Phase::end` are not counted, since their load depends on what the checks have found.
  void observe(const history::HistoryEvent& record) override {
    if (!history_.has_begun() || history_.phase().phase > history::Phase::end) return;
    if (const auto* opened = std::get_if<history::FaultOpened>(&record))
      begin_ = std::min(begin_, opened->at);
    if (const auto* step = std::get_if<history::InstantEnd>(&record)) end_ = step->at;
    count_.observe(record, begin_, kNever);
  }

  void finish(metrics::ProgramResult& run_result) const override {
    if (history_.phase().phase < history::Phase::end || end_ <= begin_) return;
    run_result.measure(kPacketsSinceFault).add(count_.packets);
    run_result.measure(kBytesSinceFault).add(count_.bytes);
    run_result.measure(kTimeSinceFault).add(end_ - begin_);
  }

 private:
  Tick begin_ = kNever;
  Tick end_ = 0;
  TrafficCount count_;
};

MetricSpec metric_since_fault(std::string_view name, std::string_view meaning, std::string_view plain,
                              std::string_view counted) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .total = MetricSpec::Total::mean,
          .zero = MetricSpec::Zero::never,
          .per = kTimeSinceFault,
          .is_traffic = true,
          .grows_with_run = true,
          .counted = counted};
}

}  // namespace

Kind since_fault() {
  return {.name = "since_fault",
          .metrics = {metric_since_fault(
                          kPacketsSinceFault,
                          "the packets that servers send from the first fault to the end of the run",
                          "packets since the first fault", "packets"),
                      metric_since_fault(kBytesSinceFault,
                                         "the bytes of these packets, with the headers of IP and UDP or TCP",
                                         "bytes since the first fault", "bytes"),
                      time_of_count(kTimeSinceFault)},
          .applies = scenario::has_background_traffic,
          .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
          .make = make<TrafficSinceFault>};
}

}  // namespace hearsay::checks
