#include "http_nodes/http.hpp"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <event2/listener.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

#include "http_nodes/loop.hpp"

namespace hearsay::http_nodes {
namespace {

constexpr std::uint16_t kAllMethods = 0x1FF;

/// A spare file descriptor. If the process has none left, a new connection can be neither accepted nor
/// refused, and the event loop would report it again and again. Closing the spare one makes room to accept
/// that connection and close it.
class SpareDescriptor {
 public:
  std::uint64_t turned_away() const { return turned_away_; }

  ~SpareDescriptor() { close(descriptor_); }

  void hold() {
    if (descriptor_ < 0) descriptor_ = open("/dev/null", O_RDONLY | O_CLOEXEC);
  }

  void turn_away(int listener) {
    ++turned_away_;
    close(std::exchange(descriptor_, -1));
    close(accept(listener, nullptr, nullptr));
    hold();
  }

 private:
  int descriptor_ = -1;
  std::uint64_t turned_away_ = 0;
};

thread_local SpareDescriptor reserve;

/// Limits what is buffered for a client that keeps sending requests and never reads the responses.
bufferevent* new_connection(event_base* base, void* max_bytes) {
  bufferevent* stream = bufferevent_socket_new(base, -1, BEV_OPT_CLOSE_ON_FREE);
  if (stream != nullptr) bufferevent_setwatermark(stream, EV_READ, 0, *static_cast<std::size_t*>(max_bytes));
  return stream;
}

void on_accept_failed(evconnlistener* listener, void*) { reserve.turn_away(evconnlistener_get_fd(listener)); }

}  // namespace

HttpServer::HttpServer(EventLoop& loop, int listening, const HttpLimits& limits,
                       void (*handle)(evhttp_request*, void*), void* self)
    : http_(evhttp_new(loop.base()), evhttp_free) {
  evhttp* const http = http_.get();
  if (http == nullptr) throw std::bad_alloc();
  set_max_body_bytes(limits.body_bytes);
  evhttp_set_allowed_methods(http, kAllMethods);
  evhttp_set_max_headers_size(http, static_cast<ev_ssize_t>(limits.header_bytes));
  evhttp_set_timeout(http, limits.idle_seconds);
  evhttp_set_default_content_type(http, nullptr);
  evhttp_set_gencb(http, handle, self);
  evhttp_set_bevcb(http, &new_connection, &max_buffered_bytes_);
  evconnlistener* listener =
      evconnlistener_new(loop.base(), nullptr, nullptr, LEV_OPT_CLOSE_ON_EXEC, 0, listening);
  if (listener == nullptr || evhttp_bind_listener(http, listener) == nullptr) throw std::bad_alloc();
  evconnlistener_set_error_cb(listener, &on_accept_failed);
  reserve.hold();
}

// The buffer must be larger than the body, since libevent consumes a body only when it is complete.
void HttpServer::set_max_body_bytes(std::size_t bytes) {
  evhttp_set_max_body_size(http_.get(), static_cast<ev_ssize_t>(bytes));
  max_buffered_bytes_ = bytes + bytes / 2;
}

std::uint64_t connections_turned_away() { return reserve.turned_away(); }

// A target that starts with two slashes is returned as it is, since libevent would parse its start as a host.
std::string_view path_of(evhttp_request* request) {
  const std::string_view target = evhttp_request_get_uri(request);
  const char* path = evhttp_uri_get_path(evhttp_request_get_evhttp_uri(request));
  return target.starts_with("//") || path == nullptr || *path == '\0' ? target : path;
}

std::string_view body_of(evhttp_request* request) {
  evbuffer* input = evhttp_request_get_input_buffer(request);
  const std::size_t size = evbuffer_get_length(input);
  return {reinterpret_cast<const char*>(evbuffer_pullup(input, -1)), size};
}

std::string_view header_of(evhttp_request* request, const char* name) {
  const char* value = evhttp_find_header(evhttp_request_get_input_headers(request), name);
  return value == nullptr ? std::string_view() : value;
}

std::string percent_decoded(std::string_view text) {
  std::size_t size = 0;
  const std::unique_ptr<char, decltype(&std::free)> plain(
      evhttp_uridecode(std::string(text).c_str(), 0, &size), &std::free);
  return plain == nullptr ? std::string() : std::string(plain.get(), size);
}

std::size_t header_bytes(evhttp_request* request) {
  std::size_t bytes = std::strlen(evhttp_request_get_uri(request));
  for (const evkeyval* header = evhttp_request_get_input_headers(request)->tqh_first; header != nullptr;
       header = header->next.tqe_next)
    bytes += std::strlen(header->key) + std::strlen(header->value) + 4;
  return bytes;
}

}  // namespace hearsay::http_nodes
