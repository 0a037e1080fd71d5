#pragma once

#include <cstdint>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::engine {

/// Something that is due. Within one instant, events happen in the order of their kinds.
struct Event {
  enum class Kind : std::uint8_t {
    faults,    ///< faults act on nodes, or release messages that they held
    message,   ///< a message, or an answer, reaches a node
    deadline,  ///< the deadline of a version has passed
    timer,     ///< a timer of a node has expired
    publish,   ///< the initiator publishes its next version, or retries one; `number` counts the tries
  };

  Tick at = 0;
  NodeId node = 0;  ///< the node at which the event happens
  NodeId from = 0;  ///< the sender of a message
  ContentId content =
      0;  ///< the version of a timer or a deadline; or what the message says, see PayloadTable

  /// A timer's round, or a message's random name. Random draws that the message causes depend on the name.
  std::uint32_t number = 0;
  std::uint32_t travel = 0;  ///< how long ago the message left, or the timer expired if it had to wait
  std::uint16_t downs = 0;  ///< how often the node that set the timer, or will hear the answer, had gone down
  Kind kind = Kind::faults;

  // Only messages use these flags:
  bool is_corrupted : 1 = false;        ///< a fault corrupted it
  bool cut : 1 = false;                 ///< its connection broke: it fails
  bool expects_response : 1 = false;    ///< its sender will hear the answer
  bool loses_response : 1 = false;      ///< a fault drops the response: the sender hears nothing at all
  bool is_response : 1 = false;         ///< it answers another message
  bool is_uncounted : 1 = false;        ///< the commit counter does not count this message
  bool has_waited : 1 = false;          ///< it has already waited until the node could handle it
  bool is_publish_attempt : 1 = false;  ///< the initiator tries again if nobody answers it

  /// Whether the commit counter counts it as a message in flight.
  bool is_in_flight() const { return kind == Kind::message && !is_uncounted && (!cut || is_response); }

  Tick sent_at() const { return at - travel; }
};

static_assert(sizeof(Event) == 32, "a large simulation holds millions of events");

}  // namespace hearsay::engine
