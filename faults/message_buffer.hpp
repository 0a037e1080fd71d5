#pragma once

// Messages that faults hold until others have passed. All other code counts them as in flight.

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

  /// For faults: holds message `i` of the batch that is being judged, until `let_go`, or until `until` at
  /// most.
  Number hold(MessageBatch& batch, std::size_t i, Tick until);

  /// For faults: releases a message at `at`. Does nothing if it has left already, or if a fault dropped it.
  void let_go(Number number, Tick at) { released_.emplace_back(number, at); }

  /// For senders: stores the held messages of a batch. Call this after all faults have judged the batch.
  void keep(const MessageBatch& filtered);

  /// When the next held message times out; kNever: no message is held.
  Tick next() const { return untils_.empty() ? kNever : untils_.top().first; }

  /// Releases the messages that have timed out by `now`.
  void pass(Tick now);

  /// Moves the next released message to `into`, with its release time as its send time. Returns false if none
  /// is left.
  bool depart(MessageBatch& into);

  /// How many messages wait.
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
  };
  using Until = std::pair<Tick, Number>;

  void forget_gone();

  Number last_ = 0;
  std::vector<PendingHold> pending_holds_;               // of the batch that is being judged
  std::unordered_map<Number, BufferedMessage> waiting_;  // looked up only, never iterated
  std::priority_queue<Until, std::vector<Until>, std::greater<>> untils_;  // the top one is still held
  std::vector<std::pair<Number, Tick>> released_;                          // in order of release
  std::size_t departed_ = 0;  // how many of `released_` have left
};

}  // namespace hearsay::faults
