// Counts the traffic that servers send under load. The scenario fixes the interval, so the counts do not
// depend on how soon a run can end. If the program makes its writes itself, the load lasts until it has made
// them all. `kBytesUntilDelivery` also includes traffic after the load, since packet loss postpones the
// traffic of writes.

#include "checks/load.hpp"

#include <algorithm>
#include <string_view>
#include <variant>

#include "checks/check.hpp"
#include "checks/traffic_count.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kPacketsOfLoad = "packets";
constexpr std::string_view kBytesOfLoad = "bytes";
constexpr std::string_view kConnectionsOfLoad = "connections";
constexpr std::string_view kTimeOfLoad = "load_time";

constexpr Duration kAfterLastWrite = 5 * kSecond;

/// Returns the end of the counted interval: the length of the run, or five seconds after the last planned
/// write if that is later. A step of the kind `settle`, which waits for the cluster to recover, postpones the
/// writes, but does not move this end.
Tick end_of_load(const scenario::Scenario& scenario) {
  const auto writes = static_cast<Tick>(scenario.publish.versions);
  return std::max(scenario.run.length,
                  writes == 0 ? 0 : (writes - 1) * scenario.publish.interval + kAfterLastWrite);
}

class TrafficOfLoad final : public Check {
 public:
  explicit TrafficOfLoad(const Context& context)
      : Check(context),
        end_(scenario::generates_own_writes(context.scenario) ? kNever : end_of_load(context.scenario)) {}

  void observe(const history::HistoryEvent& record) override {
    if (const auto* write = std::get_if<history::Operation>(&record); write != nullptr && write->writes()) {
      last_write_ = write->invoked;
      if (end_ == kNever && static_cast<std::uint64_t>(write->version) >= scenario_.publish.versions)
        end_ = std::max(scenario_.run.length, last_write_ + kAfterLastWrite);
    }
    if (end_ == kNever && history::enters(record, history::Phase::wait))
      end_ = std::max(std::get<history::PhaseChange>(record).at, last_write_ + kAfterLastWrite);
    count_.observe(record, kBeforeAllTime, end_);
    count_until_delivery(record);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    run_result.measure(kPacketsOfLoad).add(count_.packets);
    run_result.measure(kBytesOfLoad).add(count_.bytes);
    run_result.measure(kConnectionsOfLoad).add(count_.connections);
    run_result.measure(kTimeOfLoad).add(end_);
    if (scenario_.publish.versions > 0) run_result.measure(kBytesUntilDelivery).add(bytes_until_delivery_);
  }

 private:
  void count_until_delivery(const history::HistoryEvent& record) {
    all_.observe(record, kBeforeAllTime, kNever);
    if (const auto* sample = std::get_if<history::Sample>(&record);
        sample != nullptr && std::ranges::any_of(sample->versions, [&](VersionIndex index) {
          return index < observed_.versions() && observed_.trail(index, sample->node).seen == sample->at;
        })) {
      last_arrival_ = sample->at;
      bytes_until_delivery_ = all_.bytes;
    }
    if (const auto* message = std::get_if<history::Message>(&record);
        message != nullptr && message->what == history::Message::Type::sent &&
        message->at < std::max(end_, last_arrival_ + kAfterLastWrite))
      bytes_until_delivery_ = all_.bytes;
  }

  Tick end_;
  Tick last_write_ = 0;
  Tick last_arrival_ = 0;
  TrafficCount count_;
  TrafficCount all_;
  std::int64_t bytes_until_delivery_ = 0;
};

MetricSpec metric_of_load(std::string_view name, std::string_view meaning, std::string_view plain, int rank) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .total = MetricSpec::Total::mean,
          .zero = MetricSpec::Zero::never,
          .label = name,
          .per = kTimeOfLoad,
          .is_traffic = true,
          .counted = name,
          .rank = rank};
}

}  // namespace

Kind load() {
  return {.name = "load",
          .metrics = {metric_of_load(
                          kPacketsOfLoad,
                          "the datagrams and TCP packets that servers send under load: for \"length\" in "
                          "[run], and at least until 5 s after the last write",
                          "packets under load", 5),
                      metric_of_load(kBytesOfLoad,
                                     "the bytes of these packets, with the headers of IP and UDP or TCP",
                                     "bytes under load", 0),
                      metric_of_load(kConnectionsOfLoad,
                                     "the connections that servers try to open to each other in that time",
                                     "connections under load", 5),
                      time_of_count(kTimeOfLoad)},
          .applies = scenario::has_background_traffic,
          .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
          .make = make<TrafficOfLoad>};
}

}  // namespace hearsay::checks
