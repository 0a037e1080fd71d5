// Counts what servers send under load. The scenario alone decides for how long, so the counts do not depend
// on how soon a run could end.

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <variant>

#include "programs/checks/check.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kPacketsOfLoad = "packets";
constexpr std::string_view kBytesOfLoad = "bytes";
constexpr std::string_view kConnectionsOfLoad = "connections";
constexpr std::string_view kTimeOfLoad = "load_time";

/// The length of the run, or five seconds after the last write if that is later.
Tick end_of_load(const scenario::Scenario& scenario) {
  const auto writes = static_cast<Tick>(scenario.publish.versions);
  return std::max(scenario.run.length,
                  writes == 0 ? 0 : (writes - 1) * scenario.publish.interval + 5 * kSecond);
}

class TrafficOfLoad final : public Check {
 public:
  explicit TrafficOfLoad(const Context& context) : end_(end_of_load(context.scenario)) {}

  void observe(const history::Record& record) override {
    const auto* message = std::get_if<history::Message>(&record);
    if (message == nullptr || message->what != history::Message::What::sent || message->at >= end_) return;
    ++packets_;
    bytes_ += static_cast<std::int64_t>(message->bytes);
    connections_ += message->opens ? 1 : 0;
  }

  void conclude(measure::Programs& found) const override {
    found.measure(kPacketsOfLoad).add(packets_);
    found.measure(kBytesOfLoad).add(bytes_);
    found.measure(kConnectionsOfLoad).add(connections_);
    found.measure(kTimeOfLoad).add(end_);
  }

 private:
  Tick end_;
  std::int64_t packets_ = 0;
  std::int64_t bytes_ = 0;
  std::int64_t connections_ = 0;
};

Figure figure_of_load(std::string_view name, std::string_view meaning, std::string_view plain, int rank) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .total = Figure::Total::mean,
          .zero = Figure::Zero::never,
          .label = name,
          .per = kTimeOfLoad,
          .is_traffic = true,
          .rank = rank};
}

}  // namespace

Kind load() {
  return {
      .name = "load",
      .figures =
          {figure_of_load(kPacketsOfLoad,
                          "the datagrams and TCP packets that servers send under load: for \"length\" in "
                          "[run], and at least until 5 s after the last write",
                          "packets under load", 5),
           figure_of_load(kBytesOfLoad, "the bytes of these packets, without headers", "bytes under load", 0),
           figure_of_load(kConnectionsOfLoad,
                          "the connections that servers try to open to each other in that time",
                          "connections under load", 5),
           {.name = kTimeOfLoad, .meaning = "", .unit = Figure::Unit::time, .zero = Figure::Zero::never}},
      .applies = scenario::never_rests,
      .needs = "only the packets of servers are counted; this needs a \"port\" in [nodes]",
      .make = make<TrafficOfLoad>};
}

}  // namespace hearsay::checks
