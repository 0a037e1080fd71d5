#pragma once

// The account of messages: how many were sent, and what became of them.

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

/// Each message is counted once: sent = delivered + dropped + failed + in flight. In all functions, `carried`
/// has the versions that each of the messages carries.
class MessageAccount {
 public:
  /// `events` gets an event for each message that is sent or arrives. It may be null.
  void set_event_sink(EventSink* events) { events_ = events; }

  /// The version gets the next index.
  void add_version(Version version) { versions_.push_back({version}); }

  /// Returns how many of the messages a fault has dropped.
  std::size_t record_sent(const MessageBatch& batch, std::span<const VersionIndex> carried);

  /// A message in flight carries other versions than those that it was sent with.
  void record_altered(std::span<const VersionIndex> sent, std::span<const VersionIndex> received);

  void record_delivered(std::span<const VersionIndex> carried, std::uint64_t messages);

  /// The receiver has rejected a corrupted message. It counts as delivered.
  void record_rejected(std::span<const VersionIndex> carried);

  void record_failed(std::span<const VersionIndex> carried);

  /// Emits the event for a message that is counted already.
  void emit_arrival(const MessageArrival& message, std::span<const VersionIndex> carried) const;

  /// The request of an external client counts apart from the messages of the run.
  void record_external_request() { ++counts_.foreign; }

  const MessageCounts& counts() const { return counts_; }

  /// Returns how many messages in flight carry the version.
  std::uint64_t in_flight(VersionIndex index) const { return versions_[index].in_flight; }

  /// Throws Bug unless the account balances.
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
