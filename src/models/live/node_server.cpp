#include "models/live/node_server.hpp"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_struct.h>
#include <event2/event.h>
#include <event2/http.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <nlohmann/json.hpp>
#include <utility>

#include "measure/state.hpp"
#include "models/live/client.hpp"

namespace hearsay::live {
namespace {

bool is_text(std::string_view bytes) {
  using nlohmann::json;
  return json(bytes).dump(-1, ' ', false, json::error_handler_t::ignore) ==
         json(bytes).dump(-1, ' ', false, json::error_handler_t::replace);
}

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
  if (key.empty() || !is_text(key)) return {};
  return key;
}

/// Whether the request is GET or HEAD. HEAD is answered like GET, without the body.
bool reads(evhttp_request* request) {
  const evhttp_cmd_type method = evhttp_request_get_command(request);
  return method == EVHTTP_REQ_GET || method == EVHTTP_REQ_HEAD;
}

}  // namespace

NodeServer::NodeServer(NodeId id, std::uint16_t port, Loop& loop, NodeHandler& handler)
    : id_(id),
      listener_(port, "--set cluster.start_port=0, or to `hearsay up` --start-port 0"),
      loop_(loop),
      handler_(handler) {
  start();
}

NodeServer::~NodeServer() {
  if (http_ != nullptr) stop();
}

void NodeServer::start() {
  listener_.listen();
  http_ = serve(loop_, listener_.descriptor(), {.body = kMaxJsonBodyBytes, .headers = 2 * kMaxHeaderBytes},
                &NodeServer::handle, this);
}

void NodeServer::stop() {
  listener_.refuse();
  http_.reset();
}

void NodeServer::handle(evhttp_request* request, void* self) {
  auto& server = *static_cast<NodeServer*>(self);
  server.loop_.guard([&] {
    if (server.handler_.attends(server.id_, request)) server.attend(request);
  });
}

void NodeServer::attend(evhttp_request* request) {
  const std::string_view path = path_of(request);
  if (header_bytes(request) > kMaxHeaderBytes) {
    handler_.outside_request();
    return reply(request, 431, "Request Header Fields Too Large",
                 fmt::format("headers over {} bytes are refused", kMaxHeaderBytes));
  }
  if (path == "/gossip") return gossip(request);
  handler_.outside_request();
  if (path == "/kv" || path.starts_with("/kv/")) return state(request, path);
  if (path != "/versions" && path != "/healthz")
    return reply(request, 404, "Not Found",
                 "this node serves /gossip, /versions, /healthz, /kv and /kv/{key}");
  if (!reads(request)) return refuse_method(request, "GET, HEAD");
  if (path == "/healthz") return reply(request, 200, "OK", "ok\n");
  versions(request);
}

void NodeServer::gossip(evhttp_request* request) {
  if (evhttp_request_get_command(request) != EVHTTP_REQ_PUT) {
    handler_.outside_request();
    return refuse_method(request, "PUT");
  }
  const std::string_view body = body_of(request);
  const std::size_t first = std::min(body.find_first_not_of(" \t\r\n"), body.size());
  const bool too_long = body.size() > kMaxPlainBodyBytes && !body.substr(first).starts_with('{');
  const std::optional<wire::Body> said = too_long ? std::nullopt : wire::read_body(body);
  const Answer answer = handler_.hear(id_, said, header_of(request, kTicketHeader));
  switch (answer.kind) {
    case Answer::Kind::learned:
      return reply(request, 200, "OK", "");
    case Answer::Kind::known:
      return reply(request, 200, "OK",
                   fmt::format("Server {} (port {}) already saw {}", id_, listener_.port(), *said->only));
    case Answer::Kind::json:
      return reply(request, 200, "OK", answer.text, "application/json");
    case Answer::Kind::full:
      return reply(request, 507, "Insufficient Storage",
                   fmt::format("this cluster takes at most {} versions, and at most {} in one message",
                               kMaxVersions, kMaxNewVersions));
    case Answer::Kind::retired:
      return reply(request, 409, "Conflict", "this ticket names no message that is on its way");
    case Answer::Kind::wrong:
      if (too_long)
        return reply(request, 413, "Payload Too Large",
                     fmt::format("a plain version has at most {} bytes", kMaxPlainBodyBytes));
      return reply(
          request, 400, "Bad Request",
          "the body must be a version, a decimal number from 1 to 2^63-1, or JSON such as {\"tells\": [7]}");
    case Answer::Kind::unheard:
      // Cuts the connection. That is safe: evhttp does not use the connection after this handler returns.
      return evhttp_connection_free(evhttp_request_get_connection(request));
  }
}

void NodeServer::versions(evhttp_request* request) {
  std::string text =
      fmt::format("{{\"node\":{},\"versions\":[{}]}}\n", id_, fmt::join(handler_.versions(id_), ","));
  reply(request, 200, "OK", text, "application/json");
}

void NodeServer::refuse_method(evhttp_request* request, const char* allowed) {
  evhttp_add_header(evhttp_request_get_output_headers(request), "Allow", allowed);
  reply(request, 405, "Method Not Allowed", fmt::format("allowed here: {}", allowed));
}

void NodeServer::state(evhttp_request* request, std::string_view path) {
  const evhttp_cmd_type method = evhttp_request_get_command(request);
  if (path == "/kv") {
    if (!reads(request)) return refuse_method(request, "GET, HEAD");
    return reply(request, 200, "OK", nlohmann::json(handler_.state(id_)).dump() + '\n', "application/json");
  }
  const std::optional<std::string> key = key_of(path.substr(std::string_view("/kv/").size()));
  if (!key)
    return reply(request, 400, "Bad Request",
                 "a key is UTF-8 text, percent-encoded, such as /kv/timeout; a percent sign is %25");
  if (key->size() > wire::kMostKey)
    return reply(request, 413, "Payload Too Large",
                 fmt::format("a key has at most {} bytes", wire::kMostKey));
  if (method == EVHTTP_REQ_PUT) {
    const std::string_view value = body_of(request);
    if (value.size() > wire::kMostValue)
      return reply(request, 413, "Payload Too Large",
                   fmt::format("a value has at most {} bytes", wire::kMostValue));
    if (!is_text(value)) return reply(request, 400, "Bad Request", "a value is UTF-8 text");
    return write(request, {*key, std::string(value)});
  }
  if (!reads(request) && method != EVHTTP_REQ_DELETE) return refuse_method(request, "GET, HEAD, PUT, DELETE");
  const std::map<std::string, std::string> state = handler_.state(id_);
  const auto found = state.find(*key);
  if (found == state.end()) return reply(request, 404, "Not Found", "this node has no such key");
  if (method == EVHTTP_REQ_DELETE) return write(request, {*key});
  reply(request, 200, "OK", found->second);
}

void NodeServer::write(evhttp_request* request, Entry entry) {
  const std::optional<Version> version = handler_.write(id_, std::move(entry));
  if (!version)
    return reply(request, 507, "Insufficient Storage",
                 fmt::format("this cluster takes at most {} versions, and {} MiB of keys and values, "
                             "including overwritten and deleted ones",
                             kMaxVersions, measure::State::kMostBytes >> 20));
  reply(request, 200, "OK", fmt::format("{{\"version\":{}}}\n", *version), "application/json");
}

void NodeServer::reply(evhttp_request* request, int status, const char* reason, std::string_view text,
                       const char* type) {
  evkeyvalq* headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", type);
  evhttp_add_header(headers, "Content-Length", fmt::format_int(text.size()).c_str());
  evhttp_add_header(headers, "Date", handler_.date());
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD)
    evbuffer_add(evhttp_request_get_output_buffer(request), text.data(), text.size());
  bufferevent* stream = evhttp_connection_get_bufferevent(evhttp_request_get_connection(request));
  evhttp_send_reply(request, status, reason, nullptr);
  // Writes in this turn of the loop, so that libevent need not watch the socket.
  event_active(&stream->ev_write, EV_WRITE, 0);
}

}  // namespace hearsay::live
