// Handles the requests and responses that a world has read from its sockets. The received bytes decide what a
// node learns. The `Event` only identifies the message, and says what the faults have decided.

#include <utility>

#include "gossip/engine/engine.hpp"

namespace hearsay::engine {
namespace {

/// If the payload consists of exactly one carried version, returns that version.
std::optional<VersionIndex> only_version(const protocol::Payload& payload) {
  const std::span<const Versions::Range> carried = payload.carries.ranges();
  const bool carries_one = carried.size() == 1 && carried[0].end == carried[0].begin + 1;
  const bool says_more =
      !payload.holds.empty() || !payload.wants.empty() || payload.transport != protocol::Transport::any;
  return carries_one && !says_more ? std::optional(carried[0].begin) : std::nullopt;
}

}  // namespace

void Engine::receive_request(Tick now, Event request, std::optional<protocol::Payload> body,
                             Duration transfer_time) {
  now_ = now;
  reply_ = {.is_delivered = !request.loses_response};
  request.has_waited = true;
  request.is_corrupted = !body;
  // Record the outcome of the initiator's message before the received body replaces its content: a retry must
  // be for the version that was sent.
  if (request.is_publish_attempt) end_attempt(request, false);
  request.is_publish_attempt = false;
  const ContentId sent = request.content;
  payloads_.use(sent);  // Keep the request's content until the response comes.
  if (body) {
    payloads_.copy_envelope(sent, *body);
    const std::optional<VersionIndex> only = only_version(*body);
    replace_content(request, only ? *only : payloads_.keep(*std::move(body)));
  }
  is_in_request_ = true;
  transfer_time_ = transfer_time;
  apply_events(now, {&request, 1});
  is_in_request_ = false;
  transfer_time_ = 0;
  if (reply_.answer) return;
  const std::span<const VersionIndex> carried = payloads_.carried(sent);
  settle_candidates_.append_range(carried);
  payloads_.drop(sent);
  settle_versions();
}

void Engine::receive_response(Tick now, const Event& request, Event answer,
                              std::optional<protocol::Payload> body) {
  answer.is_corrupted = !body;
  on_response_ended(answer.content);
  // Without a valid body, use the content that was sent, so that the in-flight counts stay correct.
  protocol::Payload received = body ? *std::move(body) : payloads_.read(answer.content);
  replace_content(answer, payloads_.keep(std::move(received), request.content));
  payloads_.drop(request.content);
  if (now > answer.at) {
    answer.travel += static_cast<std::uint32_t>(now - answer.at);
    answer.at = now;
  }
  queue_.push(answer);
}

/// Replaces the content of a message by what was actually received, and updates the in-flight counts. The
/// message takes over the caller's reference to `received`.
void Engine::replace_content(Event& message, ContentId received) {
  const ContentId sent = std::exchange(message.content, received);
  if (sent == received) return;
  const std::span<const VersionIndex> carried = payloads_.carried(sent);
  if (!message.is_uncounted) commit_counter_.record_altered(carried, payloads_.carried(received));
  settle_candidates_.append_range(carried);
  payloads_.drop(sent);
}

/// Lets a node handle a message of an external client. The message bypasses the faults, and does not wait in
/// the engine's queue for paused or slow nodes, so the node responds immediately.
void Engine::receive_external(Tick now, NodeId node, const protocol::Payload& payload) {
  payload.carries.for_each([&](VersionIndex version) {
    if (!commit_counter_.holds(version, node)) commit_counter_.mark_delivered_externally(version);
  });
  reply_ = {};
  Event message = {.at = now,
                   .node = node,
                   .from = kInitiator,
                   .content = payloads_.keep(payload),
                   .kind = Event::Kind::message,
                   .expects_response = true,
                   .is_uncounted = true,
                   .has_waited = true};
  apply_events(now, {&message, 1});
}

}  // namespace hearsay::engine
