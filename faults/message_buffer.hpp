#pragma once

// Stores the messages that `reorder` holds back until later messages have overtaken them. All other code
// counts these messages as in flight.

#include <cstdint>
#include <functional>
#include <queue>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/time.hpp"

namespace hearsay::faults {

class MessageBuffer {
 public:
  /// Identifies a held message.
  using Number = std::uint64_t;

  /// For faults: holds back message `i` of the current batch, until `release` is called or the time `until`
  /// is reached.
  Number hold(MessageBatch& batch, std::size_t i, Tick until);

  /// For faults: releases a message at `at`. Does nothing if the message was already released, or dropped.
  void release(Number number, Tick at) { released_.emplace_back(number, at); }

  /// Stores the messages of a batch for which `hold` was called, unless a later fault has dropped them. The
  /// network calls this after all faults have been applied to the batch.
  void keep(const MessageBatch& filtered);

  /// When the next held message times out, or `kNever` if no message is held.
  Tick next() const { return timeouts_.empty() ? kNever : timeouts_.top().first; }

  /// Releases the messages that have timed out by `now`.
  void pass(Tick now);

  /// Moves the next released message to `into`, with its release time as its send time. Returns false if none
  /// is left.
  bool depart(MessageBatch& into);

  /// The number of held messages.
  std::size_t size() const { return waiting_.size(); }

 private:
  struct PendingHold {
    std::size_t i;
    Number number;
    Tick until;
  };
  struct BufferedMessage {
    ContentId what;
    Version version;
    Round round;
    std::uint32_t copy;
    NodeId from;
    Incarnation incarnation;
    NodeId to;
    std::uint32_t delay;
    MessageMarks marks;
    FaultId garbled_by;
    std::uint16_t error_status;
  };
  using Until = std::pair<Tick, Number>;

  void pop_released_timeouts();

  Number last_ = 0;
  std::vector<PendingHold> pending_holds_;  // The calls of `hold` for the current batch.
  // Never iterated, since its order is not deterministic.
  std::unordered_map<Number, BufferedMessage> waiting_;
  // The timeouts, earliest first. Entries of released messages are removed lazily, but are never on top.
  std::priority_queue<Until, std::vector<Until>, std::greater<>> timeouts_;
  std::vector<std::pair<Number, Tick>> released_;  // In order of release.
  std::size_t departed_ = 0;  // How many entries of `released_` were consumed by `depart`.
};

}  // namespace hearsay::faults
