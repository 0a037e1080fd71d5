#pragma once

// Counts the traffic of one window of a run. Which timers fire in it depends on their phases, so `check`
// gives each run its own age.

#include <cstdint>
#include <variant>

#include "history/history_event.hpp"

namespace hearsay::checks {

struct TrafficCount {
  std::int64_t packets = 0;
  std::int64_t bytes = 0;
  std::int64_t connections = 0;

  void add(const history::Message& message) {
    ++packets;
    bytes += static_cast<std::int64_t>(message.bytes);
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
