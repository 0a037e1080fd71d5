#pragma once

// The bookkeeping of messages: how many were sent, and what happened to them.

#include <cstdint>
#include <span>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/time.hpp"
#include "metrics/event.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// A message has reached its receiver, or has failed on the way.
struct MessageArrival {
  Tick at;
  NodeId from;
  NodeId to;
  bool fails;
  bool is_corrupted;
};

/// Each message is counted exactly once: sent = delivered + dropped + failed + in flight. In all functions,
/// `carried` has the versions that each of the messages carries.
class MessageAccount {
 public:
  /// `events` gets an event for each message that is sent or arrives. It may be null.
  void set_event_sink(EventSink* events) { events_ = events; }

  /// Registers a version under the next index.
  void add_version(Version version) { versions_.push_back({version}); }

  /// Counts a batch to which the faults have been applied. Returns how many of its messages were dropped.
  std::size_t record_sent(const MessageBatch& batch, std::span<const VersionIndex> carried);

  /// Records that a message in flight carries the versions `received`, although it was sent with `sent`.
  void record_altered(std::span<const VersionIndex> sent, std::span<const VersionIndex> received);

  void record_delivered(std::span<const VersionIndex> carried, std::uint64_t messages);

  /// Records that the receiver has rejected a corrupted message. The message counts as delivered.
  void record_rejected(std::span<const VersionIndex> carried);

  void record_failed(std::span<const VersionIndex> carried);

  /// Emits the event for an arrival, without counting the message.
  void emit_arrival(const MessageArrival& message, std::span<const VersionIndex> carried) const;

  /// Counts a request of an external client. Those are counted separately from the messages of the run.
  void record_external_request() { ++counts_.foreign; }

  const MessageCounts& counts() const { return counts_; }

  /// Returns how many messages in flight carry the version.
  std::uint64_t in_flight(VersionIndex index) const { return versions_[index].in_flight; }

  /// Throws `Bug` unless sent = delivered + dropped + failed + in flight.
  void check_balance() const;

 private:
  struct CarriedVersion {
    Version version;
    std::uint64_t in_flight = 0;
  };

  void end_flight(std::span<const VersionIndex> carried, std::uint64_t messages);
  Event event_of(Event::Kind kind, Tick at, std::span<const VersionIndex> carried) const;
  void emit_sent(const MessageBatch& batch, std::span<const VersionIndex> carried) const;

  MessageCounts counts_;
  std::vector<CarriedVersion> versions_;
  EventSink* events_ = nullptr;
};

}  // namespace hearsay::metrics
