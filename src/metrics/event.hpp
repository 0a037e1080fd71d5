#pragma once

// The events of a run, which `--trace` writes. They are the same in every world.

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
    open,     ///< The window of a fault opened.
    close,    ///< The window of a fault closed.
    up,       ///< Node `to` came up, in its incarnation `incarnation`.
    down,     ///< Node `to` went down.
    deliver,  ///< Node `to` received a message from `from`.
    fail,     ///< A message from `from` to `to` failed: its connection broke, or `to` was down.
    learn,    ///< Node `to`, in its incarnation `incarnation`, learned the version from `from`.
    commit,   ///< The version was committed.
    send,     ///< `from` sent message `index` of `round` to `to`. `incarnation` is the sender's.
    publish,  ///< The initiator or an external client published the version.

    // Changes of membership views, only for servers whose description has the request `members`. At time 0,
    // all nodes that have joined see each other as alive. A node that goes down loses its view, and comes up
    // again seeing nobody as alive.
    sees_alive,  ///< Node `from` now sees node `to` as alive.
    sees_dead,   ///< Node `from` now sees node `to` as dead.

    change,  ///< A fault or an operator did something to node `to`. `type` says what.
  };

  Tick at = 0;
  Kind kind = Kind::send;
  Version version = 0;             ///< 0 if the event has no version.
  std::vector<Version> more = {};  ///< The other versions, if a message carries several.
  NodeId from = 0;                 ///< `kInitiator` for the initiator or an external client.
  Incarnation incarnation = 0;
  Round round = 0;          ///< Only for `send`.
  std::uint32_t index = 0;  ///< Only for `send`.
  NodeId to = 0;            ///< The receiver, or the node that the event is about.
  /// For `send`: the fault that dropped the message, if any. For `open` and `close`: the fault.
  FaultId fault = kNoFault;
  /// For `send`, unless dropped: the microseconds until the message arrives. They count from its sending or,
  /// if a fault held it back, from its release.
  std::uint32_t duration = 0;
  std::uint32_t copy = 0;  ///< For `send`: the id of a copy that a fault made, or 0 for an original.
  /// For `send`: bit flags for what faults did to the message, such as corrupting it. For `deliver`:
  /// `kCorrupted` if the message was rejected.
  MessageMarks marks = 0;
  Tick left = 0;  ///< For `learn`: when the message that carried the version was sent.
  /// For `send`: the "type" that the user's program gave the message. Otherwise a human-readable description.
  std::string type = {};
  /// For `send`: the program was down, and its machine sent this packet to refuse or close a connection.
  bool is_of_machine = false;
  bool is_packet = false;  ///< For `send`: the message is a packet between servers.
  /// For `sees_dead`: `from` has not declared `to` dead, but knows only an earlier incarnation of it.
  bool is_outdated = false;
  Connection connection = {};  ///< If `is_packet`: what the packet does to its TCP connection.
  std::uint32_t key = 0;       ///< For `publish`: the key of the server's map that the client writes.
  bool deletes = false;        ///< For `publish`: the client deletes `key`.

  friend auto operator<=>(const Event&, const Event&) = default;
};

/// The values of `Event::type` for `change` events of built-in nodes.
inline constexpr const char* kIsPaused = "is paused";
inline constexpr const char* kResumes = "goes on";

/// Receives all events of a run, on the thread of the run.
class EventSink {
 public:
  virtual ~EventSink() = default;

  virtual void happened(const Event& event) = 0;

  /// Called when all events before `now` have been reported.
  virtual void reached(Tick /*now*/) {}
};

}  // namespace hearsay::metrics
