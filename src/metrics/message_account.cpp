#include "metrics/message_account.hpp"

#include "base/check.hpp"
#include "base/wide.hpp"

namespace hearsay::metrics {
namespace {

HEARSAY_WIDE std::uint32_t count_undropped(const FaultId* dropped_by, std::size_t count) {
  std::uint32_t undropped = 0;
  for (std::size_t i = 0; i < count; ++i) undropped += static_cast<std::uint32_t>(dropped_by[i] == kNoFault);
  return undropped;
}

}  // namespace

std::size_t MessageAccount::record_sent(const MessageBatch& batch, std::span<const VersionIndex> carried) {
  const std::size_t messages = batch.size();
  const std::size_t dropped = messages - count_undropped(batch.dropped_by().data(), messages);
  counts_.sent += messages;
  counts_.bytes += messages * batch.bytes();
  counts_.dropped += dropped;
  counts_.delayed += batch.delayed();
  counts_.in_flight += messages - dropped;
  if (batch.copy() != 0) counts_.duplicated += messages;
  for (const VersionIndex index : carried) versions_[index].in_flight += messages - dropped;
  if (events_ != nullptr) emit_sent(batch, carried);
  return dropped;
}

void MessageAccount::record_altered(std::span<const VersionIndex> sent,
                                    std::span<const VersionIndex> received) {
  for (const VersionIndex index : sent) --versions_[index].in_flight;
  for (const VersionIndex index : received) ++versions_[index].in_flight;
}

void MessageAccount::record_delivered(std::span<const VersionIndex> carried, std::uint64_t messages) {
  end_flight(carried, messages);
  counts_.delivered += messages;
}

void MessageAccount::record_rejected(std::span<const VersionIndex> carried) {
  record_delivered(carried, 1);
  ++counts_.rejected;
}

void MessageAccount::record_failed(std::span<const VersionIndex> carried) {
  end_flight(carried, 1);
  ++counts_.failed;
}

void MessageAccount::check_balance() const {
  HEARSAY_CHECK(counts_.sent == counts_.delivered + counts_.dropped + counts_.failed + counts_.in_flight,
                "the account of messages does not balance");
}

void MessageAccount::end_flight(std::span<const VersionIndex> carried, std::uint64_t messages) {
  HEARSAY_CHECK(counts_.in_flight >= messages, "a message that was not in flight came to its end");
  counts_.in_flight -= messages;
  for (const VersionIndex index : carried) versions_[index].in_flight -= messages;
}

void MessageAccount::emit_arrival(const MessageArrival& message,
                                  std::span<const VersionIndex> carried) const {
  if (events_ == nullptr) return;
  Event event = event_of(message.fails ? Event::Kind::fail : Event::Kind::deliver, message.at, carried);
  event.from = message.from;
  event.to = message.to;
  if (message.is_corrupted && !message.fails) event.marks = kCorrupted;
  events_->happened(event);
}

void MessageAccount::emit_sent(const MessageBatch& batch, std::span<const VersionIndex> carried) const {
  Event event = event_of(Event::Kind::send, batch.at().front(), carried);
  event.round = batch.round();
  event.copy = batch.copy();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    event.from = batch.from()[i];
    event.incarnation = batch.incarnation()[i];
    event.index = batch.index(i);
    event.to = batch.to()[i];
    event.fault = batch.dropped_by()[i];
    event.duration = event.fault == kNoFault ? batch.delay()[i] : 0;
    event.marks = batch.marks(i);
    events_->happened(event);
  }
}

Event MessageAccount::event_of(Event::Kind kind, Tick at, std::span<const VersionIndex> carried) const {
  Event event = {.at = at, .kind = kind};
  if (carried.empty()) return event;
  event.version = versions_[carried.front()].version;
  for (const VersionIndex index : carried.subspan(1)) event.more.push_back(versions_[index].version);
  return event;
}

}  // namespace hearsay::metrics
