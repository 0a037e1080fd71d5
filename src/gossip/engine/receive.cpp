// What a world with sockets has read from them. The bytes decide what a node learns. The event only says
// which message this is, and what the faults have decided.

#include <utility>

#include "gossip/engine/engine.hpp"

namespace hearsay::engine {
namespace {

/// Returns the version of a payload that tells one version and says nothing else.
std::optional<Slot> only_version(const protocol::Payload& payload) {
  const std::span<const Versions::Range> told = payload.tells.ranges();
  const bool tells_one = told.size() == 1 && told[0].end == told[0].begin + 1;
  const bool says_more =
      !payload.holds.empty() || !payload.wants.empty() || payload.transport != protocol::Transport::any;
  return tells_one && !says_more ? std::optional(told[0].begin) : std::nullopt;
}

}  // namespace

void Engine::receive_request(Tick now, Event request, std::optional<protocol::Payload> body,
                             Duration transfer_time) {
  now_ = now;
  reply_ = {.heard = !request.unheard};
  request.attended = true;
  request.garbled = !body;
  if (request.is_try) end_try(request, false);  // The initiator retries the version that it has sent.
  request.is_try = false;
  const Content sent = request.what;
  payloads_.use(sent);  // The sender remembers its question until the response comes.
  if (body) {
    payloads_.copy_envelope(sent, *body);
    const std::optional<Slot> only = only_version(*body);
    replace_content(request, only ? *only : payloads_.keep(*std::move(body)));
  }
  is_in_request_ = true;
  transfer_time_ = transfer_time;
  apply_events(now, {&request, 1});
  is_in_request_ = false;
  transfer_time_ = 0;
  if (reply_.answer) return;
  const std::span<const Slot> told = payloads_.told(sent);
  maybe_over_.insert(maybe_over_.end(), told.begin(), told.end());
  payloads_.drop(sent);
  end_versions();
}

void Engine::receive_response(Tick now, const Event& request, Event answer,
                              std::optional<protocol::Payload> body) {
  answer.garbled = !body;
  answer_ended(answer.what);
  protocol::Payload received = body ? *std::move(body) : payloads_.read(answer.what);  // for the accounts
  replace_content(answer, payloads_.keep(std::move(received), request.what));
  payloads_.drop(request.what);
  if (now > answer.at) {
    answer.travel += static_cast<std::uint32_t>(now - answer.at);
    answer.at = now;
  }
  queue_.push(answer);
}

/// The message becomes the user of `received`.
void Engine::replace_content(Event& message, Content received) {
  const Content sent = std::exchange(message.what, received);
  if (sent == received) return;
  const std::span<const Slot> told = payloads_.told(sent);
  if (!message.is_free) ledger_.altered(told, payloads_.told(received));
  maybe_over_.insert(maybe_over_.end(), told.begin(), told.end());
  payloads_.drop(sent);
}

/// The node handles and answers the message of an outside client at once.
void Engine::receive_external(Tick now, NodeId node, const protocol::Payload& said) {
  said.tells.for_each([&](Slot version) {
    if (!ledger_.holds(version, node)) ledger_.meddled(version);
  });
  reply_ = {};
  Event message = {.at = now,
                   .node = node,
                   .from = kInitiator,
                   .what = payloads_.keep(said),
                   .kind = Event::Kind::message,
                   .answered = true,
                   .is_free = true,
                   .attended = true};
  apply_events(now, {&message, 1});
}

}  // namespace hearsay::engine
