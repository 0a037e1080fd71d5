#pragma once

// Helpers for all HTTP servers in src/http_nodes: listening, and access to the parts of a request.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct evhttp;
struct evhttp_request;

namespace hearsay::http_nodes {

class EventLoop;

/// The limits of an HTTP server. If a request exceeds `body_bytes` or `header_bytes`, libevent refuses it
/// with its built-in error page. To send a better error, a server sets them higher than what it accepts.
struct HttpLimits {
  std::size_t body_bytes;
  std::size_t header_bytes;
  int idle_seconds = 300;  ///< The server closes a connection that is idle for this long.
};

/// The most bytes that our servers accept as request line and headers.
inline constexpr std::size_t kMaxHeaderBytes = 8192;

/// Serves HTTP on a listening socket. If no file descriptor is left for a new connection, closes that
/// connection. The destructor closes all connections, but not the listening socket.
class HttpServer {
 public:
  /// Calls `handle` with `self` for each request.
  HttpServer(EventLoop& loop, int listening, const HttpLimits& limits, void (*handle)(evhttp_request*, void*),
             void* self);
  HttpServer(HttpServer&&) = delete;

  /// Sets the limit on the body size for connections that are opened from now on.
  void set_max_body_bytes(std::size_t bytes);

 private:
  std::unique_ptr<evhttp, void (*)(evhttp*)> http_;
  std::size_t max_buffered_bytes_ = 0;  // The input buffer limit of each connection.
};

/// How many connections this thread has closed because no file descriptor was left.
std::uint64_t connections_turned_away();

/// These three return views into a request, which are valid as long as it lives. Each is empty if the request
/// has no such part, except that `path_of` returns the whole target if that has no path.
std::string_view path_of(evhttp_request* request);
std::string_view body_of(evhttp_request* request);
std::string_view header_of(evhttp_request* request, const char* name);

/// Decodes percent-encoded text. The result may contain NUL.
std::string percent_decoded(std::string_view text);

/// The size of the request line and headers in bytes, to compare with `kMaxHeaderBytes`.
std::size_t header_bytes(evhttp_request* request);

}  // namespace hearsay::http_nodes
