// The life of a message, in the order of this file:
//
//   1. A node sends it.
//   2. The network applies faults and latency.
//   3. The message arrives.
//   4. The receiver handles it, and responds.
//   5. The commit counter records what the receiver has learned.
//
// A response is a message, too, and takes the same steps.

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/digest.hpp"
#include "gossip/engine/engine.hpp"
#include "gossip/wire/body.hpp"

namespace hearsay::engine {

// ---- 1. A node sends: to random peers, or to one node.

void Engine::ActingNode::gossip(ContentId what, std::uint64_t fanout) {
  engine_.start_batch(cause_, what, static_cast<std::uint32_t>(std::min<std::uint64_t>(fanout, nodes())));
  engine_.peers_.address(engine_.batch_);
  engine_.apply_network();
}

void Engine::ActingNode::gossip(protocol::Payload what, std::uint64_t fanout) {
  const ContentId text = engine_.payloads_.keep(std::move(what));
  gossip(text, fanout);
  engine_.payloads_.drop(text);
}

/// Sends a message to one node. The receiver's id is mixed into the message's random key, so that several
/// messages that a node sends in response to one event get different random numbers.
void Engine::ActingNode::send(NodeId to, protocol::Payload what) {
  if (to == kInitiator) return;
  HEARSAY_CHECK(to < nodes(), "the protocol sends to node " + std::to_string(to) + ", which does not exist");
  const protocol::Transport transport = what.transport;
  const ContentId text = engine_.payloads_.keep(std::move(what));
  engine_.start_batch(cause_, text, 1);
  if (transport != protocol::Transport::any)
    engine_.batch_.set_traffic(
        {.unit = transport == protocol::Transport::udp ? Traffic::Unit::datagram : Traffic::Unit::packet});
  engine_.batch_.set_cause(static_cast<std::uint32_t>(hash_of(cause_.name, to).low) | 1);
  engine_.batch_.to()[0] = to;
  engine_.apply_network();
  engine_.payloads_.drop(text);
}

void Engine::start_batch(const Cause& cause, ContentId what, std::uint32_t fanout) {
  const Incarnation incarnation = cause.node == kInitiator ? 0 : commit_counter_.incarnation(cause.node);
  batch_.start(what, version_of(cause), cause.round, fanout, cause.node, incarnation, now_);
  batch_.set_cause(cause.name);
  if (what == cause.version && commit_counter_.state().empty()) return;
  batch_.set_bytes(encode_body(payloads_.read(what)).size());
}

std::string Engine::encode_body(const protocol::Payload& payload) const {
  return wire::body_of(payload, [this](VersionIndex version) {
    const metrics::VersionRecord& record = commit_counter_.record(version);
    const auto jump = std::ranges::upper_bound(number_gaps_, version);
    return wire::VersionContents{
        record.version, record.write.get(),
        (jump == number_gaps_.end() ? commit_counter_.count_opened() : *jump) - version};
  });
}

Version Engine::version_of(const Cause& cause) const {
  return PayloadTable::is_version(cause.version) ? commit_counter_.version(cause.version) : 0;
}

// ---- 2. The network applies faults, which drop, delay, copy or hold messages, and adds the link's latency.

/// Sends `batch_`. `request` is the message that the batch responds to, or null. If a fault copies a
/// response, the copy counts as an ordinary message.
void Engine::apply_network(const Event* request) {
  const auto sent = [&](MessageBatch& batch) {
    record_sent(batch);
    enqueue(batch, &batch == &batch_ ? request : nullptr);
  };
  network_.send(batch_, sent, [this](MessageBatch& held) { enqueue_released(held); });
}

void Engine::record_sent(const MessageBatch& batch) {
  const ContentId what = batch.content();
  commit_counter_.record_sent(batch, payloads_.carried(what));
  if (batch.has_marks()) schedule_faults();
}

/// Schedules the arrival of each message that is neither dropped nor held back. Held messages are scheduled
/// when they are released.
///
/// With sockets, a request that `reset` or `http-error` has dropped is scheduled, too, so that the world can
/// send it, and cut its connection or answer it with the error. That does not apply to a response, which has
/// no connection of its own.
///
/// The sender will get no response if the message is a copy that a fault has made, or if a fault drops the
/// response.
void Engine::enqueue(MessageBatch& batch, const Event* request) {
  const bool is_original = request == nullptr && batch.copy() == 0;
  const bool is_try = is_original && batch.from()[0] == kInitiator;
  const bool is_answered = is_original && !is_try && protocol_->uses_responses && !protocol_->one_way;
  if (request == nullptr && protocol_->uses_responses) batch.draw(message_id_key_);
  const std::uint32_t downs = request ? request->downs : is_answered ? downs_[batch.from()[0]] : 0;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const MessageMarks marks = batch.marks(i);
    const bool is_forwarded = batch.dropped_by()[i] == kNoFault;
    const bool cut = has_sockets_ && request == nullptr && (marks & kCut) != 0;
    if (is_try && !is_forwarded) fail_attempt(batch.content());
    if (!is_forwarded && !cut) continue;
    payloads_.use(batch.content());
    if (is_forwarded && (marks & kHeldBack) != 0) continue;
    const Tick due = due_after(batch.delay()[i]);
    Event& message = add_message(due, request != nullptr);
    message = {.at = due,
               .node = batch.to()[i],
               .from = batch.from()[i],
               .content = batch.content(),
               .number = request != nullptr ? request->number : batch.drawn()[i],
               .travel = static_cast<std::uint32_t>(due - now_),
               .downs = request == nullptr && (marks & (kCut | kUnanswered)) != 0
                            ? batch.error_status(i)
                            : static_cast<std::uint16_t>(downs),
               .kind = Event::Kind::message,
               .is_corrupted = (marks & kCorrupted) != 0,
               .cut = cut,
               .expects_response = is_answered && (marks & kUnanswered) == 0,
               .loses_response = (marks & kUnanswered) != 0,
               .is_response = request != nullptr,
               .is_publish_attempt = is_try && is_forwarded};
  }
}

/// Returns the event to fill in for a new message. With sockets, a response travels in the HTTP response, so
/// it goes into `reply_`, and enters the queue only when the sender has read it.
Event& Engine::add_message(Tick due, bool is_response) {
  return is_response && is_in_request_ ? reply_.answer.emplace() : queue_.add(due);
}

/// Schedules a message that a fault had held back and has now released.
void Engine::enqueue_released(MessageBatch& held) {
  enqueue(held);
  payloads_.drop(held.content());
}

// ---- 3. The message arrives. At a paused or slow node, it waits in the inbox.

void Engine::arrive(const Event& message) {
  // An acknowledgement (see `acknowledge`) waits at a paused node, but takes no time at a slow node.
  const bool waits =
      message.is_uncounted ? nodes_.is_paused(message.node) : !nodes_.handles_immediately(message.node);
  if (message.has_waited || !waits || !nodes_.is_up(message.node))
    handle_message(message);
  else
    inbox_.put(message.node, now_, message);
}

// ---- 4. The receiver handles the message, and responds. It learns no version until step 5.

void Engine::handle_message(const Event& message) {
  const std::span<const VersionIndex> carried = payloads_.carried(message.content);
  const bool fails = !nodes_.is_up(message.node) || message.cut;
  if (!message.is_uncounted)
    commit_counter_.record_arrival({now_, message.from, message.node, fails, message.is_corrupted}, carried);
  if (!fails && !message.is_corrupted) read(message);
  if (message.is_publish_attempt) end_attempt(message, fails);
  for (const VersionIndex version : carried)
    if (commit_counter_.in_flight(version) == 0) settle_candidates_.push_back(version);
  if (message.is_response) on_response_ended(message.content);
  payloads_.drop(message.content);
}

/// Call this when a message in which the initiator publishes a version has arrived or failed. It counts as
/// failed, which may cause a retry, unless a node has accepted it and the response reaches the initiator.
void Engine::end_attempt(const Event& message, bool fails) {
  const bool is_delivered =
      !message.loses_response && !network_.faults().cuts(message.node, kInitiator, now_);
  if (fails || message.is_corrupted || !is_delivered) fail_attempt(message.content);
}

/// Call this when a response has arrived or failed. The versions in its request may now be able to settle.
void Engine::on_response_ended(ContentId answer) {
  const ContentId request = payloads_.request(answer);
  const std::span<const VersionIndex> carried = payloads_.carried(request);
  settle_candidates_.append_range(carried);
}

void Engine::read(const Event& message) {
  deliveries_before_ = deliveries_.size();
  for (const VersionIndex version : payloads_.carried(message.content))
    if (!commit_counter_.holds(version, message.node))
      deliveries_.push_back({version, message.node, message.from, message.sent_at()});
  if (!message.is_response) {
    reply_.known = deliveries_.size() == deliveries_before_;
    if (protocol_->uses_responses || message.expects_response) answer(message);
  } else if (message.downs == static_cast<std::uint16_t>(downs_[message.node])) {
    payloads_.use(message.content);
    received_responses_.push_back(message);
  }
}

void Engine::answer(const Event& message) {
  const Cause cause = {.node = message.node, .at = now_, .name = message.number};
  ActingNode node(*this, cause);
  const protocol::Payload payload = payloads_.read(message.content);
  protocol::Payload answer = protocol_->on_message(node, message.from, payload);
  if (!message.expects_response) return;
  if (!payload.wants.empty()) answer.carries = answer.carries | (payload.wants & node.held());
  const bool is_free = answer.carries.empty() && answer.wants.empty();
  if (is_free && PayloadTable::is_version(message.content) && !has_sockets_)
    return acknowledge(message, PayloadTable::answer(message.content, reply_.known));
  for (const VersionIndex version : payloads_.carried(message.content))
    if (commit_counter_.holds(version, message.node)) answer.holds.add(version);
  if (has_sockets_) reply_.payload = answer;
  const ContentId what = payloads_.keep(std::move(answer), message.content);
  if (is_free) {
    acknowledge(message, what);
  } else if (message.from != kInitiator) {
    start_batch(cause, what, 1);
    batch_.to()[0] = message.from;
    batch_.set_traffic({.is_response = true});
    apply_network(&message);
    reply_.is_delivered = batch_.dropped_by()[0] == kNoFault;
  }
  payloads_.drop(what);
}

/// Sends an acknowledgement: a response that only says which versions the node holds. The commit counter does
/// not count it as a message, and it bypasses the faults, except that a cut link stops it.
void Engine::acknowledge(const Event& request, ContentId what) {
  if (request.from == kInitiator) return;
  const auto latency = network_.response_latency(request.node, request.from, now_, request.number);
  reply_.is_delivered = latency.has_value();
  if (!latency) return;
  payloads_.use(what);
  const Tick due = due_after(*latency);
  add_message(due, true) = {.at = due,
                            .node = request.from,
                            .from = request.node,
                            .content = what,
                            .number = request.number,
                            .downs = request.downs,
                            .kind = Event::Kind::message,
                            .is_response = true,
                            .is_uncounted = true};
}

// ---- 5. The commit counter records what the nodes have learned. Then the senders handle their responses.

void Engine::learn(const VersionDelivery& delivery) {
  const auto [version, node, from, left] = delivery;
  if (commit_counter_.holds(version, node)) return;  // Two messages of this instant carried the version.
  const bool commits = commit_counter_.record_delivery(version, node, now_, from, left);
  held_versions_.learned(version, node);
  if (slack_ && now_ <= commit_counter_.completed_at(version)) slack_->learned(version, node, from);
  if (!measured_)
    observer_.learned(commit_counter_.version(version), now_, commit_counter_.holders(version), commits);
  ActingNode me(*this, {.node = node, .at = now_ - transfer_time_, .version = version});
  protocol_->learned(me, version);
  if (commits) settle_candidates_.push_back(version);
}

/// Passes a response to the protocol, and then sends the versions that the response asks for. That message is
/// given the round number 1 only to change its random key, so that its random numbers differ from those of
/// the messages that the protocol has just sent.
void Engine::handle_response(const Event& answer) {
  ActingNode me(*this, {.node = answer.node, .at = now_, .name = answer.number});
  const protocol::Payload payload = payloads_.read(answer.content);
  protocol_->answered(me, answer.from, payloads_.read(payloads_.request(answer.content)), payload);
  if (!payload.wants.empty()) {
    ActingNode giver(*this, {.node = answer.node, .at = now_, .round = 1, .name = answer.number});
    const Versions found = payload.wants & me.held();
    if (!found.empty()) giver.send(answer.from, {.carries = found});
  }
  on_response_ended(answer.content);
  payloads_.drop(answer.content);
}

}  // namespace hearsay::engine
