// The path of a message over HTTP, step by step, followed by the other HTTP routes of a node.

#include <event2/http.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "http_nodes/cluster.hpp"

namespace hearsay::http_nodes {

// ---- 1. The client sends the request at the message's arrival time, after its latency and delays have
// passed.

/// Queues the HTTP request for a message. If a fault cuts the message's connection, the commit counter has
/// already counted it as dropped. So its content is freed here, and the engine never sees it again.
void Cluster::send_request(const engine::Event& message) {
  std::string body = engine_.encode_body(engine_.payloads().read(message.content));
  nodes_[message.node].server->expect_body(body.size());
  client_.send({.message = message, .body = std::move(body)});
  if (message.cut) engine_.free_message(message);
}

// ---- 2. At a paused or slow node, the request is queued. The clock does not wait for a queued request.

/// Queues the request if the node is paused or slow. A peer's request counts as queued from when it was due.
/// Otherwise the real transfer times of all requests in a long queue would add up.
bool Cluster::defer(NodeId node, evhttp_request* request) {
  if (engine_.nodes().handles_immediately(node)) return false;
  Tick since = event_time();
  if (is_from_peer(node, header_of(request, kTicketHeader))) {
    if (clock_waits_) since = std::min(since, client_.oldest_due(node));
    client_.suspend(node);
  }
  deferred_.put(node, since, request);
  return true;
}

/// Queues the responses in `events` that go to slow nodes, and returns the other events. A slow node handles
/// one message at a time, so responses wait in the same queue as requests.
std::span<engine::Event> Cluster::defer_responses(Tick at, std::span<engine::Event> events) {
  const auto answers = std::ranges::partition(events, [this](const engine::Event& event) {
    return !event.is_in_flight() || !engine_.nodes().is_slow(event.node) ||
           !engine_.nodes().is_up(event.node);
  });
  for (engine::Event& answer : answers) {
    answer.has_waited = true;
    deferred_.put(answer.node, at, answer);
  }
  deferred_responses_ += answers.size();
  return events.first(events.size() - answers.size());
}

void Cluster::serve_deferred_requests() {
  if (deferred_.empty()) return;
  deferred_.serve(event_time(), [this](NodeId node, Tick due, Waiting waiting) {
    nodes_[node].stalled_until = due;
    if (auto* const answer = std::get_if<engine::Event>(&waiting)) {
      --deferred_responses_;
      return apply_events(event_time(), {answer, 1});
    }
    evhttp_request* const request = std::get<evhttp_request*>(waiting);
    if (is_from_peer(node, header_of(request, kTicketHeader))) client_.resume(node, due);
    nodes_[node].server->respond(request);
  });
}

// ---- 3. The node decodes the body, acts on it, and responds.

GossipResponse Cluster::on_gossip(NodeId node, const std::optional<wire::Body>& body,
                                  std::string_view ticket) {
  if (is_from_peer(node, ticket)) return on_peer_gossip(node, body);
  if (!Transfer::is_own_ticket(ticket)) engine_.count_external_request();
  if (!body) return {GossipResponse::Kind::invalid};
  if (!ticket.empty()) return {GossipResponse::Kind::stale_ticket};
  return on_external_gossip(node, *body);
}

GossipResponse Cluster::on_peer_gossip(NodeId node, const std::optional<wire::Body>& body) {
  const engine::Event& message = client_.deliver(node);
  const Tick at = event_time();
  add_lag(node, message.at);
  std::optional<protocol::Payload> payload = body ? decoder_.decode(*body, Sender::peer, at) : std::nullopt;
  const bool is_accepted = payload.has_value();
  const Duration transfer_time =
      clock_waits_ ? std::clamp<Duration>(at - client_.oldest_due(node), 0, kSlack) : 0;
  engine_.receive_request(at, message, std::move(payload), transfer_time);
  nodes_[node].answer = engine_.reply().answer;
  nodes_[node].has_dropped_response = !engine_.reply().is_delivered;
  if (!engine_.reply().is_delivered)
    return {.kind = GossipResponse::Kind::dropped, .error_status = message.error_status()};
  if (!is_accepted) return {body ? GossipResponse::Kind::full : GossipResponse::Kind::invalid};
  return response_to(*body);
}

GossipResponse Cluster::on_external_gossip(NodeId node, const wire::Body& body) {
  const Tick at = event_time();
  const std::optional<protocol::Payload> payload = decoder_.decode(body, Sender::external, at);
  if (!payload) return {GossipResponse::Kind::full};
  engine_.receive_external(at, node, *payload);
  return response_to(body);
}

GossipResponse Cluster::response_to(const wire::Body& request) const {
  const engine::Engine::Reply& reply = engine_.reply();
  if (request.only && reply.payload.carries.empty() && reply.payload.wants.empty())
    return {reply.known ? GossipResponse::Kind::known : GossipResponse::Kind::learned};
  GossipResponse response = {GossipResponse::Kind::json, engine_.encode_body(reply.payload)};
  if (reply.answer && reply.answer->is_corrupted) wire::corrupt(response.body);
  return response;
}

// ---- 4. The sender decodes the response, and acts on it once its latency and delays have passed.

/// Handles the finished transfers, and returns whether there were any. It reads the time before it removes
/// them from `client_`: the scenario clock waits for unfinished transfers, and could jump ahead afterwards.
bool Cluster::read_responses() {
  const Tick at = event_time();
  bool has_any = false;
  while (const std::optional<TransferResult> response = client_.next_response()) {
    if (!response->request.cut) on_response(*response, at);
    has_any = true;
  }
  return has_any;
}

void Cluster::on_response(const TransferResult& response, Tick at) {
  check_transfer(response);
  if (!response.was_delivered) {
    engine::Event failed = response.request;
    failed.cut = failed.has_waited = true;
    add_lag(failed.node, failed.at);
    return apply_events(at, {&failed, 1});
  }
  std::optional<engine::Event> answer = std::exchange(nodes_[response.request.node].answer, std::nullopt);
  if (!answer) return;
  answer->cut = response.status == 0;
  const std::optional<wire::Body> body =
      response.status == HTTP_OK ? wire::read_response(response.body) : std::nullopt;
  engine_.receive_response(at, response.request, *answer,
                           body ? decoder_.decode(*body, Sender::peer, at) : std::nullopt);
}

/// Throws `CannotRun` if a transfer has failed without a fault. Otherwise the result would attribute that
/// failure to the faults.
void Cluster::check_transfer(const TransferResult& response) const {
  const NodeId id = response.request.node;
  const Node& node = nodes_[id];
  const bool is_as_planned = response.was_delivered && (response.status != 0 || node.has_dropped_response);
  const bool was_down = !engine_.nodes().is_up(id) || response.request.at - kSlack <= node.restarted_at;
  if (!clock_waits_ || is_as_planned || was_down) return;
  check_descriptor_limit();
  throw CannotRun(
      fmt::format("a request to node {} on port {} failed without a fault: {}. Check the limit on open files "
                  "and the firewall, or use --world sim",
                  id, node.server->port(),
                  response.status == 0 ? response.error : fmt::format("status {}", response.status)));
}

// ---- The other routes, for external clients.

std::vector<Version> Cluster::versions(NodeId node) {
  const metrics::CommitCounter& commit_counter = engine_.commit_counter();
  std::vector<Version> held;
  for (VersionIndex index = 0; index < commit_counter.count_opened(); ++index)
    if (commit_counter.holds(index, node)) held.push_back(commit_counter.version(index));
  std::ranges::sort(held);
  // A version that was altered in transit has the same number as its original.
  held.erase(std::ranges::unique(held).begin(), held.end());
  return held;
}

std::map<std::string, std::string> Cluster::state(NodeId node) {
  return engine_.commit_counter().state().values(node, engine_.commit_counter().holds_function());
}

std::optional<std::string> Cluster::value(NodeId node, const std::string& key) {
  return engine_.commit_counter().state().value(key, node, engine_.commit_counter().holds_function());
}

std::optional<Version> Cluster::write(NodeId node, Entry entry) {
  return engine_.write_outside(event_time(), node, std::move(entry));
}

}  // namespace hearsay::http_nodes
