#include "checks/traffic_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <variant>

#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/traffic_count.hpp"

namespace hearsay::checks {
namespace {

class TrafficParts final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (!history_.has_begun() || history_.phase().phase == history::Phase::after) return;
    if (const auto* step = std::get_if<history::InstantEnd>(&record)) {
      lengths_[time_] += step->at - std::exchange(now_, step->at);
      time_ = present_time();
    }
    const auto* message = std::get_if<history::Message>(&record);
    if (message == nullptr || message->what != history::Message::Type::sent) return;
    constexpr std::size_t kMaxParts = 60;
    std::pair<TrafficTime, std::string> part = {present_time(), kind_of_message(*message)};
    if (part.second.empty() || (counts_.size() == kMaxParts && !counts_.contains(part))) return;
    counts_[std::move(part)].add(*message);
  }

  void finish(metrics::ProgramResult& run_result) const override {
    for (const auto& [time, length] : lengths_) run_result.measure(metric_of_length(time)).add(length);
    for (const auto& [part, counts] : counts_)
      for (const auto& [counted, count] : {std::pair("packets", counts.packets),
                                           {"bytes", counts.bytes},
                                           {"connections", counts.connections}})
        if (count > 0) run_result.measure(prefix_of_part(part.first, counted) + part.second).add(count);
  }

 private:
  TrafficTime present_time() const {
    const history::Disturbances& steps = history_.disturbances();
    if (!steps.has_any()) return TrafficTime::before_faults;
    return steps.fault_free_since() == kNever ? TrafficTime::during_faults : TrafficTime::after_faults;
  }

  /// Returns the kind of traffic: the type of a Maelstrom message, or the protocol and the server port of a
  /// packet. Unless one port is the description's, the lower one is taken as the server port. An ephemeral
  /// port is left out.
  std::string kind_of_message(const history::Message& message) const {
    constexpr std::uint16_t kFirstChosenPort = 32'768;
    if (!scenario_.programs.server) {
      const bool has_type =
          message.body != nullptr && message.body->contains("type") && message.body->at("type").is_string();
      return has_type ? quote(shortened(message.body->at("type").get_ref<const std::string&>())) : "";
    }
    const Traffic& traffic = message.traffic;
    const std::uint16_t own = scenario_.programs.server->port;
    const std::uint16_t port = traffic.from_port == own || traffic.to_port == own
                                   ? own
                                   : std::min(traffic.from_port, traffic.to_port);
    const std::string protocol = traffic.unit == Traffic::Unit::datagram ? "UDP" : "TCP";
    return port == own || port < kFirstChosenPort ? fmt::format("{} port {}", protocol, port) : protocol;
  }

  std::map<std::pair<TrafficTime, std::string>, TrafficCount> counts_;
  std::map<TrafficTime, Duration> lengths_;
  TrafficTime time_ = TrafficTime::before_faults;  // The current period. Its length is counted up to `now_`.
  Tick now_ = 0;
};

std::string_view name_of_time(TrafficTime time) {
  constexpr std::array kNames = {"before", "during", "after"};
  return kNames.at(static_cast<std::size_t>(time));
}

}  // namespace

std::string metric_of_length(TrafficTime time) {
  return fmt::format("{}{}", kTrafficPart, name_of_time(time));
}

std::string prefix_of_part(TrafficTime time, std::string_view counted) {
  return fmt::format("{}.{}.", metric_of_length(time), counted);
}

Kind traffic_parts() {
  return {.name = "traffic parts",
          .applies = [](const scenario::Scenario& scenario) { return scenario.plan.is_checked; },
          .make = make<TrafficParts>};
}

}  // namespace hearsay::checks
