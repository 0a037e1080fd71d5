#pragma once

// What a packet of TCP does to its connection.

#include <array>
#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace hearsay::metrics {

struct Connection {
  enum class Type : std::uint8_t { nothing, opens, closes, resets, refuses, loses };

  Type what = Type::nothing;  ///< only the first side that closes counts. `loses`: a fault has cut it
  bool is_of_opener = false;  ///< the sender of the packet opened it
  std::uint16_t port = 0;     ///< that it was opened to
  std::uint32_t number = 0;   ///< tells it from the other connections of the run
  Duration age = 0;

  bool is_event() const { return what != Type::nothing; }

  /// Whether it ends a connection that served one short exchange. That is ordinary traffic, and so is its
  /// opening.
  bool ends_exchange() const { return what == Type::closes && age < 500 * kMillisecond; }

  const char* verb() const {
    return std::array{"", "opens", "closes", "resets", "refuses", "loses"}.at(static_cast<std::size_t>(what));
  }

  /// What the sender does: "closes its connection to node 2".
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
