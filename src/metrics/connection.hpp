#pragma once

// What a TCP packet does to its connection, for traces and timelines.

#include <array>
#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace hearsay::metrics {

struct Connection {
  enum class Type : std::uint8_t { nothing, opens, closes, resets, refuses, loses };

  /// Only the first side that closes gets `closes`. `loses` means that a fault has cut the connection.
  Type what = Type::nothing;
  bool is_of_opener = false;  ///< Whether the packet's sender has opened the connection.
  std::uint16_t port = 0;     ///< The port to which the connection was opened.
  std::uint32_t number = 0;   ///< Identifies the connection within the run.
  Duration age = 0;

  bool is_event() const { return what != Type::nothing; }

  /// Whether the packet closes a connection that served only one short exchange. Opening and closing such a
  /// connection is ordinary traffic, so `RunLog::connection_events` leaves both out.
  bool ends_exchange() const { return what == Type::closes && age < 500 * kMillisecond; }

  const char* verb() const {
    return std::array{"", "opens", "closes", "resets", "refuses", "loses"}.at(static_cast<std::size_t>(what));
  }

  /// Describes what the sender does, such as "closes its connection to node 2".
  std::string words(const std::string& peer) const {
    return verb() +
           std::string(what == Type::opens ? " a connection to "
                       : is_of_opener      ? " its connection to "
                                           : " the connection from ") +
           peer;
  }

  friend auto operator<=>(const Connection&, const Connection&) = default;
};

}  // namespace hearsay::metrics
