#pragma once

#include <cstdint>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::engine {

/// An entry of the engine's event queue. Within one instant, events happen in the order of their kinds.
struct Event {
  enum class Kind : std::uint8_t {
    faults,    ///< Faults act on nodes, or release messages that they have held back.
    message,   ///< A message or a response reaches a node.
    deadline,  ///< The deadline of a version has passed.
    timer,     ///< A timer of a node has expired.
    publish,   ///< The initiator publishes its next version, or retries one. `number` is the attempt, from 0.
  };

  Tick at = 0;
  NodeId node = 0;  ///< The node at which the event happens.
  NodeId from = 0;  ///< The sender of a message.
  /// The version of a timer or a deadline, or the content of a message: see `PayloadTable`.
  ContentId content = 0;

  /// The round of a timer, or the random id of a message. The random numbers that the receiver draws for the
  /// message are derived from that id.
  std::uint32_t number = 0;
  /// Microseconds from `sent_at` to `at`: the travel time of a message, or how overdue a timer is.
  std::uint32_t travel = 0;
  /// How often the node that set the timer, or that sent the request, had gone down by then. If the count has
  /// changed since, the timer or the response is ignored. See also `error_status`.
  std::uint16_t downs = 0;
  Kind kind = Kind::faults;

  // Only messages use these flags:
  bool is_corrupted : 1 = false;        ///< A fault has corrupted the message.
  bool cut : 1 = false;                 ///< The connection breaks, so the message fails.
  bool expects_response : 1 = false;    ///< The sender will receive the response.
  bool loses_response : 1 = false;      ///< A fault drops the response, so the sender receives nothing.
  bool is_response : 1 = false;         ///< The message is the response to another one.
  bool is_uncounted : 1 = false;        ///< The commit counter does not count this message.
  bool has_waited : 1 = false;          ///< The message has already waited at its paused or slow receiver.
  bool is_publish_attempt : 1 = false;  ///< The initiator sent it, and retries if no node responds.

  /// Whether the commit counter counts this event as a message in flight.
  bool is_in_flight() const { return kind == Kind::message && !is_uncounted && (!cut || is_response); }

  /// The HTTP status with which a fault answers this request, or 0. Such a request gets no response from its
  /// receiver, so the status is stored in `downs`, which keeps the event small.
  std::uint16_t error_status() const { return cut || loses_response ? downs : std::uint16_t{0}; }

  Tick sent_at() const { return at - travel; }
};

static_assert(sizeof(Event) == 32, "a large simulation holds millions of events");

}  // namespace hearsay::engine
