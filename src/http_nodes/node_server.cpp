#include "http_nodes/node_server.hpp"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/util.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cctype>
#include <ctime>
#include <nlohmann/json.hpp>
#include <utility>

#include "metrics/key_value_state.hpp"
#include "scenario/decode.hpp"

namespace hearsay::http_nodes {
namespace {

/// Whether two hexadecimal digits follow each percent sign.
bool is_encoded(std::string_view text) {
  const auto is_digit = [&](std::size_t at) {
    return at < text.size() && std::isxdigit(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find('%'); at != std::string_view::npos; at = text.find('%', at + 1))
    if (!is_digit(at + 1) || !is_digit(at + 2)) return false;
  return true;
}

/// Decodes a percent-encoded key. Returns nothing if the key is empty or not UTF-8.
std::optional<std::string> key_of(std::string_view encoded) {
  if (!is_encoded(encoded)) return {};
  std::string key = percent_decoded(encoded);
  if (key.empty() || !scenario::is_utf8(key)) return {};
  return key;
}

/// Whether the request is GET or HEAD. HEAD is answered like GET, without the body.
bool is_read(evhttp_request* request) {
  const evhttp_cmd_type method = evhttp_request_get_command(request);
  return method == EVHTTP_REQ_GET || method == EVHTTP_REQ_HEAD;
}

/// Returns the value of the Date header. It is cached for a second, since libevent would format it anew for
/// each response.
const char* current_date() {
  thread_local std::time_t formatted_at = -1;
  thread_local std::array<char, 40> text;
  if (const std::time_t now = std::time(nullptr); std::exchange(formatted_at, now) != now)
    evutil_date_rfc1123(text.data(), text.size(), nullptr);
  return text.data();
}

}  // namespace

NodeServer::NodeServer(NodeId id, std::uint16_t port, EventLoop& loop, NodeHandler& handler,
                       bool closes_idle_connections)
    : id_(id),
      listener_(port, "--set cluster.start_port=0, or to `hearsay up` --start-port 0"),
      loop_(loop),
      handler_(handler) {
  if (!closes_idle_connections) limits_.idle_seconds = static_cast<int>(kLongest / kSecond);
  start();
}

NodeServer::~NodeServer() {
  if (http_) stop();
}

void NodeServer::start() {
  listener_.listen();
  http_.emplace(loop_, listener_.descriptor(), limits_, &NodeServer::on_request, this);
}

void NodeServer::expect_body(std::size_t bytes) {
  if (bytes <= limits_.body_bytes) return;
  limits_.body_bytes = bytes;
  if (http_) http_->set_max_body_bytes(bytes);
}

void NodeServer::stop() {
  listener_.refuse();
  http_.reset();
}

void NodeServer::on_request(evhttp_request* request, void* self) {
  auto& server = *static_cast<NodeServer*>(self);
  server.loop_.guard([&] {
    if (const std::uint16_t status =
            server.handler_.injected_status(server.id_, header_of(request, kTicketHeader)))
      return server.reply(request, status, nullptr, "");
    if (!server.handler_.defer(server.id_, request)) server.respond(request);
  });
}

void NodeServer::respond(evhttp_request* request) {
  const std::string_view path = path_of(request);
  if (header_bytes(request) > kMaxHeaderBytes) {
    handler_.on_other_request();
    return reply(request, 431, "Request Header Fields Too Large",
                 fmt::format("headers over {} bytes are refused", kMaxHeaderBytes));
  }
  if (path == "/gossip") return serve_gossip(request);
  handler_.on_other_request();
  if (path == "/kv" || path.starts_with("/kv/")) return serve_keys(request, path);
  if (path != "/versions" && path != "/healthz")
    return reply(request, 404, "Not Found",
                 "this node serves /gossip, /versions, /healthz, /kv and /kv/{key}");
  if (!is_read(request)) return refuse_method(request, "GET, HEAD");
  if (path == "/healthz") return reply(request, 200, "OK", "ok\n");
  serve_versions(request);
}

void NodeServer::serve_gossip(evhttp_request* request) {
  if (evhttp_request_get_command(request) != EVHTTP_REQ_PUT) {
    handler_.on_other_request();
    return refuse_method(request, "PUT");
  }
  const std::string_view body = body_of(request);
  const std::string_view ticket = header_of(request, kTicketHeader);
  if (body.size() > kMaxJsonBodyBytes && !handler_.is_from_peer(id_, ticket)) {
    handler_.on_other_request();
    return reply(request, 413, "Payload Too Large",
                 fmt::format("a body has at most {} bytes", kMaxJsonBodyBytes));
  }
  const std::size_t first = std::min(body.find_first_not_of(" \t\r\n"), body.size());
  const bool too_long = body.size() > kMaxPlainBodyBytes && !body.substr(first).starts_with('{');
  const std::optional<wire::Body> message = too_long ? std::nullopt : wire::read_body(body);
  const GossipResponse response = handler_.on_gossip(id_, message, ticket);
  switch (response.kind) {
    case GossipResponse::Kind::learned:
      return reply(request, 200, "OK", "");
    case GossipResponse::Kind::known:
      return reply(request, 200, "OK", wire::already_saw(id_, port(), message->only.value()));
    case GossipResponse::Kind::json:
      return reply(request, 200, "OK", response.body, "application/json");
    case GossipResponse::Kind::full:
      return reply(request, 507, "Insufficient Storage",
                   fmt::format("this cluster takes at most {} versions, and at most {} in one message",
                               kMaxVersions, wire::kMaxNewVersions));
    case GossipResponse::Kind::stale_ticket:
      return reply(request, 409, "Conflict", "this ticket names no message that is on its way");
    case GossipResponse::Kind::invalid:
      if (too_long)
        return reply(request, 413, "Payload Too Large",
                     fmt::format("a plain version has at most {} bytes", kMaxPlainBodyBytes));
      return reply(
          request, 400, "Bad Request",
          "the body must be a version, a decimal number from 1 to 2^63-1, or JSON such as {\"tells\": [7]}");
    case GossipResponse::Kind::dropped:
      if (response.error_status != 0) return reply(request, response.error_status, nullptr, "");
      // Cuts the connection. That is safe: evhttp does not use the connection after this handler returns.
      return evhttp_connection_free(evhttp_request_get_connection(request));
  }
}

void NodeServer::serve_versions(evhttp_request* request) {
  std::string text =
      fmt::format("{{\"node\":{},\"versions\":[{}]}}\n", id_, fmt::join(handler_.versions(id_), ","));
  reply(request, 200, "OK", text, "application/json");
}

void NodeServer::refuse_method(evhttp_request* request, const char* allowed) {
  evhttp_add_header(evhttp_request_get_output_headers(request), "Allow", allowed);
  reply(request, 405, "Method Not Allowed", fmt::format("allowed here: {}", allowed));
}

void NodeServer::serve_keys(evhttp_request* request, std::string_view path) {
  const evhttp_cmd_type method = evhttp_request_get_command(request);
  if (path == "/kv") {
    if (!is_read(request)) return refuse_method(request, "GET, HEAD");
    return reply(request, 200, "OK", nlohmann::json(handler_.state(id_)).dump() + '\n', "application/json");
  }
  const std::optional<std::string> key = key_of(path.substr(std::string_view("/kv/").size()));
  if (!key)
    return reply(request, 400, "Bad Request",
                 "a key is UTF-8 text, percent-encoded, such as /kv/timeout; a percent sign is %25");
  if (key->size() > wire::kMaxKey)
    return reply(request, 413, "Payload Too Large", fmt::format("a key has at most {} bytes", wire::kMaxKey));
  if (method == EVHTTP_REQ_PUT) {
    const std::string_view value = body_of(request);
    if (value.size() > wire::kMaxValue)
      return reply(request, 413, "Payload Too Large",
                   fmt::format("a value has at most {} bytes", wire::kMaxValue));
    if (!scenario::is_utf8(value)) return reply(request, 400, "Bad Request", "a value is UTF-8 text");
    return write(request, {*key, std::string(value)});
  }
  if (!is_read(request) && method != EVHTTP_REQ_DELETE)
    return refuse_method(request, "GET, HEAD, PUT, DELETE");
  const std::optional<std::string> value = handler_.value(id_, *key);
  if (!value) return reply(request, 404, "Not Found", "this node has no such key");
  if (method == EVHTTP_REQ_DELETE) return write(request, {*key});
  reply(request, 200, "OK", *value);
}

void NodeServer::write(evhttp_request* request, Entry entry) {
  const std::optional<Version> version = handler_.write(id_, std::move(entry));
  if (!version)
    return reply(request, 507, "Insufficient Storage",
                 fmt::format("this cluster takes at most {} versions, and {} MiB of keys and values, "
                             "including overwritten and deleted ones",
                             kMaxVersions, metrics::KeyValueState::kMaxBytes >> 20));
  reply(request, 200, "OK", fmt::format("{{\"version\":{}}}\n", *version), "application/json");
}

void NodeServer::reply(evhttp_request* request, int status, const char* reason, std::string_view text,
                       const char* type) {
  evkeyvalq* headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", type);
  evhttp_add_header(headers, "Content-Length", fmt::format_int(text.size()).c_str());
  evhttp_add_header(headers, "Date", current_date());
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD)
    evbuffer_add(evhttp_request_get_output_buffer(request), text.data(), text.size());
  evhttp_connection* const connection = evhttp_request_get_connection(request);
  // The client has disconnected while the request was deferred.
  if (connection == nullptr) return evhttp_request_free(request);
  const evutil_socket_t socket = bufferevent_getfd(evhttp_connection_get_bufferevent(connection));
  evhttp_send_reply(request, status, reason, nullptr);
  // Trigger the write in this turn of the loop, so that libevent need not poll the socket for writability.
  event_base_active_by_fd(loop_.base(), socket, EV_WRITE);
}

}  // namespace hearsay::http_nodes
