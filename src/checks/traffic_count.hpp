#pragma once

// Counts the traffic of one window of a run. Which timers fire in it depends on their phases, so `check`
// gives each run its own age.

#include <cstdint>
#include <variant>

#include "history/history_event.hpp"

namespace hearsay::checks {

/// Each packet that counts has one set of headers, also a datagram that IP splits. A lost HTTP request stands
/// for a packet of TCP.
constexpr std::int64_t bytes_of_headers(Traffic::Unit unit) {
  constexpr std::int64_t kIp = 20;
  constexpr std::int64_t kUdp = 8;
  constexpr std::int64_t kTcp = 32;  // with timestamps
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

  /// A packet counts if it is sent from `begin` until before `end`.
  void observe(const history::HistoryEvent& record, Tick begin, Tick end) {
    const auto* message = std::get_if<history::Message>(&record);
    if (message != nullptr && message->what == history::Message::Type::sent && begin <= message->at &&
        message->at < end)
      add(*message);
  }
};

}  // namespace hearsay::checks
