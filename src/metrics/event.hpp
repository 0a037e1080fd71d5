#pragma once

// What happens in a run, event by event: what `--trace` writes, in every world alike.

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/time.hpp"
#include "metrics/connection.hpp"

namespace hearsay::metrics {

struct Event {
  /// The events of one instant are listed in this order.
  enum class Kind : std::uint8_t {
    open,     ///< the window of a fault opened
    close,    ///< the window of a fault closed
    up,       ///< node `to` came up, in its incarnation `incarnation`
    down,     ///< node `to` went down
    deliver,  ///< `to` took in a message from `from`
    fail,     ///< a message from `from` to `to` failed: its connection broke, or `to` was down
    learn,    ///< node `to`, in its incarnation `incarnation`, learned the version from `from`
    commit,   ///< the version was committed
    send,     ///< `from` sent message `index` of `round` to `to`; `incarnation` is the sender's life
    publish,  ///< the version entered: by the initiator, or an outside client

    // Only for servers with `members`. At time 0, all that have joined believe each other alive. A node that
    // goes down loses its beliefs: it comes up again believing nobody alive.
    sees_alive,  ///< node `from` now believes that node `to` is alive
    sees_dead,   ///< or that it is dead

    change,  ///< a fault or an operator did to node `to` what `type` says
  };

  Tick at = 0;
  Kind kind = Kind::send;
  Version version = 0;             ///< 0 where there is none
  std::vector<Version> more = {};  ///< the other versions, if a message tells several
  NodeId from = 0;                 ///< kInitiator: the initiator, or an outside client
  Incarnation incarnation = 0;
  Round round = 0;             ///< only for send
  std::uint32_t index = 0;     ///< only for send
  NodeId to = 0;               ///< the receiver, or the node that the event is about
  FaultId fault = kNoFault;    ///< send: the fault that dropped the message, if any; open, close: the fault
  std::uint32_t duration = 0;  ///< send, unless dropped: microseconds from send or release to arrival
  std::uint32_t copy = 0;      ///< send: the number of a copy that a fault made; 0: an original
  MessageMarks marks = 0;      ///< send: the marks that faults set; deliver: kCorrupted if it was rejected
  Tick left = 0;               ///< learn: when the message that told the version left
  std::string type = {};  ///< send: the "type" that a user's program gave the message. Else words for people
  bool is_of_machine = false;  ///< send: the program was down, and its machine refused or closed a connection
  bool is_packet = false;      ///< send: between servers
  bool is_outdated = false;    ///< With believes_dead, `from` knows only an earlier life of `to`.
  Connection connection = {};  ///< of such a packet
  std::uint32_t key = 0;       ///< With publish, a client writes this key of a server's map.
  bool deletes = false;        ///< It deletes that key.

  friend auto operator<=>(const Event&, const Event&) = default;
};

/// The `type` of a change of a built-in node.
inline constexpr const char* kIsPaused = "is paused";
inline constexpr const char* kResumes = "goes on";

/// Receives all events of a run, on the thread of the run.
class EventSink {
 public:
  virtual ~EventSink() = default;

  virtual void happened(const Event& event) = 0;

  /// All events before `now` have been told.
  virtual void reached(Tick /*now*/) {}
};

}  // namespace hearsay::metrics
