#include "harness/maelstrom/links.hpp"

#include <span>
#include <string_view>

#include "base/digest.hpp"
#include "harness/maelstrom/protocol.hpp"

namespace hearsay::harness {

Links::Links(const TransportContext& parts, Give give)
    : cluster_(parts.cluster),
      history_(parts.history),
      network_(parts.network),
      commit_counter_(parts.commit_counter),
      events_(parts.events),
      inspector_(parts.inspector),
      give_(std::move(give)),
      sent_(std::size_t{cluster_.nodes()} * cluster_.nodes()),
      inbox_(cluster_.faults()) {
  if (parts.scenario.plan.is_checked && cluster_.is_virtual()) outline_.emplace();
}

void Links::record_message(const Message& message, history::Message::Type what, FaultId by, Tick now) {
  const bool arrives = what == history::Message::Type::delivered;
  history_.add(history::Message{.at = now,
                                .from = message.from,
                                .to = message.to,
                                .what = what,
                                .by = by,
                                .carried = message.carried,
                                .line = arrives ? std::string_view(message.line) : ""});
}

void Links::send(Message message, Tick now) {
  const ContentId place = messages_.keep(std::move(message));
  address(place, now);
  const auto sent = [&](const MessageBatch& batch) {
    note_sent(batch, now);
    leave(batch, now);
  };
  network_.send(batch_, sent, [&](const MessageBatch& held) { leave_late(held, now); });
  messages_.drop(place);
}

/// Prepares `batch_` for the message with content id `place`. Faults decide on a message by its identity,
/// which is its link and its sequence number on that link. So two programs that send the same messages lose
/// the same ones, however they encode them.
void Links::address(ContentId place, Tick now) {
  const Message& message = messages_[place];
  const Round round = ++sent_[std::size_t{message.from} * cluster_.nodes() + message.to];
  batch_.start(place, 0, round, 1, message.from, 0, now);
  batch_.set_cause(static_cast<std::uint32_t>(hash_of(message.to, 0).low) | 1);
  batch_.set_bytes(message.line.size());
  batch_.to()[0] = message.to;
}

void Links::note_sent(const MessageBatch& batch, Tick now) {
  const Message& message = messages_[batch.content()];
  commit_counter_.record_sent(batch, message.carried);
  const FaultId dropped_by = batch.dropped_by()[0];
  if (outline_) outline_->add(message.from, message.to, message.line.size(), dropped_by, now);
  if (dropped_by != kNoFault) record_message(message, history::Message::Type::dropped, dropped_by, now);
  if (inspector_.is_on()) add_to_run_log(batch, dropped_by, now);
  events_.add_message({.at = now,
                       .kind = metrics::Event::Kind::send,
                       .from = message.from,
                       .round = batch.round(),
                       .to = message.to,
                       .fault = dropped_by,
                       .duration = dropped_by == kNoFault ? batch.delay()[0] : 0,
                       .copy = batch.copy(),
                       .marks = batch.marks(0),
                       .type = message.type},
                      message.carried);
}

void Links::add_to_run_log(const MessageBatch& batch, FaultId dropped_by, Tick now) {
  const Message& message = messages_[batch.content()];
  Inspector::Message entry = {
      .from = name_of(message.from),
      .to = name_of(message.to),
      .sent = now,
      .is_copy = batch.copy() != 0,
      .type = message.type,
      .body = open_envelope(message.line, message.from, cluster_.nodes()).body.dump()};
  for (const VersionIndex index : message.carried) entry.versions.push_back(Version{index} + 1);
  const std::uint64_t number = inspector_.add(std::move(entry));
  if (dropped_by == kNoFault)
    buffered_numbers_.emplace(std::pair(batch.content(), batch.copy()), number);
  else
    inspector_.ended(number, now, Inspector::Message::End::dropped, dropped_by);
}

/// Queues the single message of `batch` for delivery, unless a fault has dropped it or holds it back.
void Links::leave(const MessageBatch& batch, Tick now) {
  if (batch.dropped_by()[0] != kNoFault) return;
  messages_.use(batch.content());
  if ((batch.marks(0) & kHeldBack) != 0) return;
  last_arrival_ = std::max<Tick>(last_arrival_, now + batch.delay()[0]);
  queue_.push({.at = now + batch.delay()[0],
               .node = batch.to()[0],
               .content = batch.content(),
               .number = ++departures_,
               .kind = engine::Event::Kind::message});
  if (batch.corrupted_by(0) != kNoFault) garbled_by_[departures_] = batch.corrupted_by(0);
  if (const auto held = buffered_numbers_.extract({batch.content(), batch.copy()}))
    numbers_[departures_] = held.mapped();
}

void Links::leave_late(const MessageBatch& held, Tick now) {
  leave(held, now);
  messages_.drop(held.content());
}

void Links::deliver(Tick now) {
  network_.faults().holds().pass(now);
  network_.release([&](const MessageBatch& held) { leave_late(held, now); });
  for (std::span<engine::Event> due = queue_.take(now); !due.empty(); due = queue_.take(now)) {
    std::ranges::sort(due, {}, &engine::Event::number);
    for (const engine::Event& event : due) {
      lag_.add(now - event.at);
      const bool is_up = history_.is_up(event.node);
      if (is_up && !cluster_.faults().handles_immediately(event.node))
        inbox_.put(event.node, now, event);
      else
        take_in(event, now, is_up);
    }
  }
  inbox_.serve(now, [&](NodeId, Tick, const engine::Event& event) { take_in(event, now, true); });
}

void Links::take_in(const engine::Event& event, Tick now, bool is_up) {
  const Message& message = messages_[event.content];
  const auto garbled = garbled_by_.extract(event.number);
  const FaultId by = garbled ? garbled.mapped() : kNoFault;
  const bool fails = !is_up;
  commit_counter_.record_arrival({now, message.from, message.to, fails, by != kNoFault}, message.carried);
  const auto end = fails ? metrics::Event::Kind::fail : metrics::Event::Kind::deliver;
  events_.add_message({.at = now, .kind = end, .from = message.from, .to = message.to}, message.carried);
  if (const auto number = numbers_.extract(event.number))
    inspector_.ended(
        number.mapped(), now,
        fails || by != kNoFault ? Inspector::Message::End::failed : Inspector::Message::End::delivered, by);
  if (by != kNoFault) {
    record_message(message, history::Message::Type::dropped, by, now);
  } else if (fails) {
    record_message(message, history::Message::Type::refused, kNoFault, now);
  } else {
    record_message(message, history::Message::Type::delivered, kNoFault, now);
    give_(message.to, message.line);
  }
  messages_.drop(event.content);
}

}  // namespace hearsay::harness
