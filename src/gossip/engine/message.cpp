// The life of a message, from top to bottom:
//
//   1. a node sends
//   2. the network decides
//   3. the message arrives
//   4. the node takes it in, and answers
//   5. the ledger notes what the node learned
//
// An answer is a message, too, and takes the same steps.

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/digest.hpp"
#include "gossip/engine/engine.hpp"
#include "gossip/wire/body.hpp"

namespace hearsay::engine {

// ---- 1. A node sends: to random peers, or to one node.

void Engine::ActingNode::gossip(Content what, std::uint64_t fanout) {
  engine_.start_batch(cause_, what, static_cast<std::uint32_t>(std::min<std::uint64_t>(fanout, nodes())));
  engine_.peers_.address(engine_.batch_);
  engine_.decide();
}

void Engine::ActingNode::gossip(protocol::Payload what, std::uint64_t fanout) {
  const Content text = engine_.payloads_.keep(std::move(what));
  gossip(text, fanout);
  engine_.payloads_.drop(text);
}

/// The random draws also depend on the receiver, because a node may send to several nodes at once.
void Engine::ActingNode::send(NodeId to, protocol::Payload what) {
  if (to == kInitiator) return;
  HEARSAY_CHECK(to < nodes(), "the protocol sends to node " + std::to_string(to) + ", which does not exist");
  const protocol::Transport transport = what.transport;
  const Content text = engine_.payloads_.keep(std::move(what));
  engine_.start_batch(cause_, text, 1);
  if (transport != protocol::Transport::any)
    engine_.batch_.carry(
        {.unit = transport == protocol::Transport::udp ? Traffic::Unit::datagram : Traffic::Unit::packet});
  engine_.batch_.follow(static_cast<std::uint32_t>(hash_of(cause_.name, to).low) | 1);
  engine_.batch_.to()[0] = to;
  engine_.decide();
  engine_.payloads_.drop(text);
}

void Engine::start_batch(const Cause& cause, Content what, std::uint32_t fanout) {
  const Life life = cause.node == kInitiator ? 0 : ledger_.life(cause.node);
  batch_.start(what, version_of(cause), cause.round, fanout, cause.node, life, now_);
  batch_.follow(cause.name);
  if (what == cause.version && ledger_.state().empty()) return;
  batch_.weigh(body(payloads_.read(what)).size());
}

std::string Engine::body(const protocol::Payload& payload) const {
  return wire::body_of(payload, [this](Slot version) {
    const metrics::VersionRecord& record = ledger_.record(version);
    const auto jump = std::ranges::upper_bound(jumps_, version);
    return wire::Contents{record.version, record.write.get(),
                          (jump == jumps_.end() ? ledger_.opened() : *jump) - version};
  });
}

Version Engine::version_of(const Cause& cause) const {
  return Payloads::is_version(cause.version) ? ledger_.version(cause.version) : 0;
}

// ---- 2. The network decides: faults drop, delay, copy or hold messages, and each link has its latency.

/// `question` is the message that the batch answers, or null. A copy of an answer is not an answer.
void Engine::decide(const Event* question) {
  const auto sent = [&](Batch& batch) {
    note_sent(batch);
    leave(batch, &batch == &batch_ ? question : nullptr);
  };
  network_.send(batch_, sent, [this](Batch& held) { leave_late(held); });
}

void Engine::note_sent(const Batch& batch) {
  const Content what = batch.what();
  ledger_.sent(batch, payloads_.told(what));
  if (batch.marked()) remind();
}

/// Queues each message that is neither dropped nor held. Held messages leave later. A world with sockets also
/// sends a cut message, and then cuts its connection. An answer has no connection of its own. A sender hears
/// no answer to a copy, and no answer that a fault drops.
void Engine::leave(Batch& batch, const Event* question) {
  const bool is_original = question == nullptr && batch.copy() == 0;
  const bool is_try = is_original && batch.from()[0] == kInitiator;
  const bool is_answered = is_original && !is_try && protocol_->uses_answers && !protocol_->one_way;
  if (question == nullptr && protocol_->uses_answers) batch.draw(names_);
  const std::uint32_t downs = question ? question->downs : is_answered ? downs_[batch.from()[0]] : 0;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const Marks marks = batch.marks(i);
    const bool goes_on = batch.fate()[i] == kGoesOn;
    const bool cut = has_sockets_ && question == nullptr && (marks & kCut) != 0;
    if (is_try && !goes_on) fail_try(batch.what());
    if (!goes_on && !cut) continue;
    payloads_.use(batch.what());
    if (goes_on && (marks & kHeldBack) != 0) continue;
    const Tick due = due_after(batch.delay()[i]);
    Event& message = add_message(due, question != nullptr);
    message = {.at = due,
               .node = batch.to()[i],
               .from = batch.from()[i],
               .what = batch.what(),
               .number = question != nullptr ? question->number : batch.drawn()[i],
               .travel = static_cast<std::uint32_t>(due - now_),
               .downs = static_cast<std::uint16_t>(downs),
               .kind = Event::Kind::message,
               .garbled = (marks & kGarbled) != 0,
               .cut = cut,
               .answered = is_answered && (marks & kUnanswered) == 0,
               .unheard = (marks & kUnanswered) != 0,
               .is_answer = question != nullptr,
               .is_try = is_try && goes_on};
  }
}

/// The answer to a request travels in its response, and enters the queue only when the sender has read that.
Event& Engine::add_message(Tick due, bool is_answer) {
  return is_answer && is_in_request_ ? reply_.answer.emplace() : queue_.add(due);
}

/// A message that a fault held leaves.
void Engine::leave_late(Batch& held) {
  leave(held);
  payloads_.drop(held.what());
}

// ---- 3. The message arrives. At a node that is paused or slow, it waits in line.

void Engine::arrive(const Event& message) {
  // A slow node needs no time to hear an acknowledgement.
  const bool waits = message.is_free ? nodes_.is_paused(message.node) : !nodes_.attends(message.node);
  if (message.attended || !waits || !nodes_.is_up(message.node))
    take_in(message);
  else
    inbox_.put(message.node, now_, message);
}

// ---- 4. The node takes the message in, and answers. It learns nothing until step 5.

void Engine::take_in(const Event& message) {
  const std::span<const Slot> told = payloads_.told(message.what);
  const bool fails = !nodes_.is_up(message.node) || message.cut;
  if (!message.is_free) ledger_.arrived({now_, message.from, message.node, fails, message.garbled}, told);
  if (!fails && !message.garbled) read(message);
  if (message.is_try) end_try(message, fails);
  for (const Slot version : told)
    if (ledger_.in_flight(version) == 0) maybe_over_.push_back(version);
  if (message.is_answer) answer_ended(message.what);
  payloads_.drop(message.what);
}

/// The initiator tries again unless it hears that a node has taken its message.
void Engine::end_try(const Event& message, bool fails) {
  const bool heard = !message.unheard && !network_.faults().cuts(message.node, kInitiator, now_);
  if (fails || message.garbled || !heard) fail_try(message.what);
}

/// Call this when an answer has arrived or failed. The versions that its question told may be over now.
void Engine::answer_ended(Content answer) {
  const Content question = payloads_.question(answer);
  const std::span<const Slot> told = payloads_.told(question);
  maybe_over_.insert(maybe_over_.end(), told.begin(), told.end());
}

void Engine::read(const Event& message) {
  learnings_before_ = learnings_.size();
  for (const Slot version : payloads_.told(message.what))
    if (!ledger_.holds(version, message.node))
      learnings_.push_back({version, message.node, message.from, message.left()});
  if (!message.is_answer) {
    reply_.known = learnings_.size() == learnings_before_;
    if (protocol_->uses_answers || message.answered) answer(message);
  } else if (message.downs == static_cast<std::uint16_t>(downs_[message.node])) {
    payloads_.use(message.what);
    heard_answers_.push_back(message);
  }
}

void Engine::answer(const Event& message) {
  const Cause cause = {.node = message.node, .at = now_, .name = message.number};
  ActingNode node(*this, cause);
  const protocol::Payload said = payloads_.read(message.what);
  protocol::Payload answer = protocol_->hear(node, message.from, said);
  if (!message.answered) return;
  if (!said.wants.empty()) answer.tells = answer.tells | (said.wants & node.held());
  const bool is_free = answer.tells.empty() && answer.wants.empty();
  if (is_free && Payloads::is_version(message.what) && !has_sockets_)
    return answer_freely(message, Payloads::answer(message.what, reply_.known));
  for (const Slot version : payloads_.told(message.what))
    if (ledger_.holds(version, message.node)) answer.holds.add(version);
  if (has_sockets_) reply_.payload = answer;
  const Content what = payloads_.keep(std::move(answer), message.what);
  if (is_free) {
    answer_freely(message, what);
  } else if (message.from != kInitiator) {
    start_batch(cause, what, 1);
    batch_.to()[0] = message.from;
    decide(&message);
    reply_.heard = batch_.fate()[0] == kGoesOn;
  }
  payloads_.drop(what);
}

/// The ledger does not count an answer that only says what a node holds. Only a cut link can stop this
/// answer.
void Engine::answer_freely(const Event& question, Content what) {
  if (question.from == kInitiator) return;
  const auto latency = network_.answer_latency(question.node, question.from, now_, question.number);
  reply_.heard = latency.has_value();
  if (!latency) return;
  payloads_.use(what);
  const Tick due = due_after(*latency);
  add_message(due, true) = {.at = due,
                            .node = question.from,
                            .from = question.node,
                            .what = what,
                            .number = question.number,
                            .downs = question.downs,
                            .kind = Event::Kind::message,
                            .is_answer = true,
                            .is_free = true};
}

// ---- 5. The ledger notes what the nodes learned. Then they hear the answers to what they sent.

void Engine::learn(const Learning& learning) {
  const auto [version, node, from, left] = learning;
  if (ledger_.holds(version, node)) return;  // two messages of this instant told it
  const bool commits = ledger_.learned(version, node, now_, from, left);
  holdings_.learned(version, node);
  if (slack_ && now_ <= ledger_.complete(version)) slack_->learned(version, node, from);
  if (!measured_) observer_.learned(ledger_.version(version), now_, ledger_.holders(version), commits);
  ActingNode me(*this, {.node = node, .at = now_ - transfer_time_, .version = version});
  protocol_->learned(me, version);
  if (commits) maybe_over_.push_back(version);
}

/// The wanted versions are sent as round 1, so that their random draws differ from the protocol's own.
void Engine::hear_answer(const Event& answer) {
  ActingNode me(*this, {.node = answer.node, .at = now_, .name = answer.number});
  const protocol::Payload said = payloads_.read(answer.what);
  protocol_->answered(me, answer.from, payloads_.read(payloads_.question(answer.what)), said);
  if (!said.wants.empty()) {
    ActingNode giver(*this, {.node = answer.node, .at = now_, .round = 1, .name = answer.number});
    const Versions found = said.wants & me.held();
    if (!found.empty()) giver.send(answer.from, {.tells = found});
  }
  answer_ended(answer.what);
  payloads_.drop(answer.what);
}

}  // namespace hearsay::engine
