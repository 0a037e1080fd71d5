#include "http_nodes/viewers.hpp"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/http.h>

#include <memory>
#include <vector>

#include "report/page/assets.hpp"

namespace hearsay::http_nodes {
namespace {

/// The most bytes of events to buffer for one browser. That is a few thousand versions of a small cluster.
constexpr std::size_t kMaxUnsentBytes = std::size_t{1} << 20;

constexpr const char* kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:";

void add_headers(evhttp_request* request, const char* type) {
  evkeyvalq* headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", type);
  evhttp_add_header(headers, "Content-Security-Policy", kPolicy);
  evhttp_add_header(headers, "Cache-Control", "no-store");
}

void reply(evhttp_request* request, const char* type, std::string_view text) {
  add_headers(request, type);
  evhttp_add_header(evhttp_request_get_output_headers(request), "Content-Length",
                    std::to_string(text.size()).c_str());
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD)
    evbuffer_add(evhttp_request_get_output_buffer(request), text.data(), text.size());
  evhttp_send_reply(request, 200, nullptr, nullptr);
}

std::size_t unread(evhttp_connection* connection) {
  return evbuffer_get_length(bufferevent_get_output(evhttp_connection_get_bufferevent(connection)));
}

}  // namespace

/// Only removes the callbacks. The connections are closed when the server is destroyed.
DashboardViewers::~DashboardViewers() {
  for (const auto& [connection, request] : listening_)
    evhttp_connection_set_closecb(connection, nullptr, nullptr);
}

bool DashboardViewers::answer(evhttp_request* request, std::string_view path) {
  if (path == "/")
    reply(request, "text/html; charset=utf-8", page::kPage);
  else if (path == "/page.css")
    reply(request, "text/css; charset=utf-8", page::kStyle);
  else if (path == "/main.js")
    reply(request, "text/javascript; charset=utf-8", page::script());
  else if (path == "/recording")
    reply(request, "application/json", recording_());
  else if (path == "/events")
    listen(request);
  else
    return false;
  return true;
}

void DashboardViewers::listen(evhttp_request* request) {
  add_headers(request, "text/event-stream");
  evhttp_send_reply_start(request, 200, nullptr);
  evhttp_connection* connection = evhttp_request_get_connection(request);
  evhttp_connection_set_closecb(connection, &DashboardViewers::gone, this);
  listening_[connection] = request;
}

/// When a browser closes its connection, libevent detaches the request. Ending the response then frees it.
void DashboardViewers::gone(evhttp_connection* connection, void* self) {
  auto& listening = static_cast<DashboardViewers*>(self)->listening_;
  const auto found = listening.find(connection);
  if (found == listening.end()) return;
  evhttp_request* request = found->second;
  listening.erase(found);
  if (evhttp_request_get_connection(request) == nullptr) evhttp_send_reply_end(request);
}

void DashboardViewers::broadcast(std::string_view event, const std::string& data) {
  const std::string text = "event: " + std::string(event) + "\ndata: " + data + "\n\n";
  const std::unique_ptr<evbuffer, decltype(&evbuffer_free)> chunk(evbuffer_new(), &evbuffer_free);
  std::vector<evhttp_connection*> slow;
  for (const auto& [connection, request] : listening_) {
    if (unread(connection) > kMaxUnsentBytes) {
      slow.push_back(connection);
      continue;
    }
    evbuffer_add(chunk.get(), text.data(), text.size());
    evhttp_send_reply_chunk(request, chunk.get());
  }
  for (evhttp_connection* connection : slow) evhttp_connection_free(connection);
}

}  // namespace hearsay::http_nodes
