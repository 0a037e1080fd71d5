#include "http_nodes/control_server.hpp"

#include <event2/buffer.h>
#include <event2/http.h>
#include <fmt/format.h>

#include <string>

#include "http_nodes/control/replies.hpp"
#include "http_nodes/loop.hpp"

namespace hearsay::http_nodes {
namespace {

const char* method_of(evhttp_request* request) {
  switch (evhttp_request_get_command(request)) {
    case EVHTTP_REQ_GET:
      return "GET";
    case EVHTTP_REQ_POST:
      return "POST";
    case EVHTTP_REQ_HEAD:
      return "HEAD";
    case EVHTTP_REQ_PUT:
      return "PUT";
    case EVHTTP_REQ_DELETE:
      return "DELETE";
    case EVHTTP_REQ_OPTIONS:
      return "OPTIONS";
    case EVHTTP_REQ_TRACE:
      return "TRACE";
    case EVHTTP_REQ_CONNECT:
      return "CONNECT";
    case EVHTTP_REQ_PATCH:
      return "PATCH";
    default:
      return "this method";
  }
}

control::Request read(evhttp_request* request) {
  return {.method = method_of(request),
          .path = percent_decoded(path_of(request)),
          .host = std::string(header_of(request, "Host")),
          .origin = std::string(header_of(request, "Origin")),
          .authorization = std::string(header_of(request, "Authorization")),
          .body = std::string(body_of(request))};
}

/// The reason phrase for a status that libevent does not know. Null if libevent knows it.
const char* phrase_of(int status) {
  if (status == 431) return "Request Header Fields Too Large";
  return status == 507 ? "Insufficient Storage" : nullptr;
}

void reply(evhttp_request* request, const control::Response& response) {
  evkeyvalq* headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", response.type);
  evhttp_add_header(headers, "Cache-Control", "no-store");
  if (!response.allow.empty()) evhttp_add_header(headers, "Allow", response.allow.c_str());
  if (response.status == 401) evhttp_add_header(headers, "WWW-Authenticate", "Bearer");
  evhttp_add_header(headers, "Content-Length", fmt::format_int(response.body.size()).c_str());
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD)
    evbuffer_add(evhttp_request_get_output_buffer(request), response.body.data(), response.body.size());
  evhttp_send_reply(request, response.status, phrase_of(response.status), nullptr);
}

}  // namespace

ControlServer::ControlServer(std::uint16_t port, EventLoop& loop, control::Api& api,
                             DashboardViewers* viewers)
    : listener_(port, "--control 127.0.0.1:0"),
      loop_(loop),
      api_(api),
      viewers_(viewers),
      http_(loop, listener_.descriptor(),
            {.body_bytes = 2 * control::kMaxBody, .header_bytes = 2 * kMaxHeaderBytes},
            &ControlServer::handle, this) {
  listener_.listen();
}

void ControlServer::handle(evhttp_request* request, void* self) {
  auto& server = *static_cast<ControlServer*>(self);
  server.loop_.guard([&] { server.handle(request); });
}

void ControlServer::handle(evhttp_request* request) {
  if (header_bytes(request) > kMaxHeaderBytes)
    return reply(request, control::error(431, "the request line and headers are too long", "headers",
                                         fmt::format("at most {} bytes", kMaxHeaderBytes)));
  const control::Request asked = read(request);
  const bool may_view = viewers_ != nullptr &&
                        (asked.method == "GET" || (asked.method == "HEAD" && asked.path != "/events")) &&
                        !api_.refusal(asked);
  if (!may_view || !viewers_->answer(request, asked.path)) reply(request, api_.answer(asked));
}

}  // namespace hearsay::http_nodes
