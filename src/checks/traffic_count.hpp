#pragma once

// Counts the traffic in one interval of a run. The count depends on which periodic timers of the nodes happen
// to fire in the interval. To average that out, the command `check` lets the cluster idle for a different
// time before each run's load.

#include <cstdint>
#include <variant>

#include "history/history_event.hpp"

namespace hearsay::checks {

/// Returns the header bytes of one packet. Each counted packet has one set of headers, even a datagram that
/// IP would fragment. A lost HTTP request counts as one TCP packet.
constexpr std::int64_t bytes_of_headers(Traffic::Unit unit) {
  constexpr std::int64_t kIp = 20;
  constexpr std::int64_t kUdp = 8;
  constexpr std::int64_t kTcp = 32;  // Including the timestamp option.
  if (unit == Traffic::Unit::message) return 0;
  return kIp + (unit == Traffic::Unit::datagram ? kUdp : kTcp);
}

struct TrafficCount {
  std::int64_t packets = 0;
  std::int64_t bytes = 0;
  std::int64_t connections = 0;

  void add(const history::Message& message) {
    ++packets;
    bytes += static_cast<std::int64_t>(message.bytes) + bytes_of_headers(message.traffic.unit);
    connections += message.opens ? 1 : 0;
  }

  /// Counts `record` if it is a packet that was sent at or after `begin`, and before `end`.
  void observe(const history::HistoryEvent& record, Tick begin, Tick end) {
    const auto* message = std::get_if<history::Message>(&record);
    if (message != nullptr && message->what == history::Message::Type::sent && begin <= message->at &&
        message->at < end)
      add(*message);
  }
};

}  // namespace hearsay::checks
