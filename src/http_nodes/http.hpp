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

/// libevent refuses a request that exceeds the two sizes with an error page of its own. To send a better
/// error, a server sets them higher than what it accepts.
struct HttpLimits {
  std::size_t body_bytes;
  std::size_t header_bytes;
  int idle_seconds = 300;  ///< The server closes a connection that is silent for so long.
};

/// The most bytes that our servers accept as request line and headers.
inline constexpr std::size_t kMaxHeaderBytes = 8192;

/// Serves all connections to a listening socket. If no file descriptor is left for a connection, it closes
/// that one. The destructor closes all connections, but not the listening socket.
class HttpServer {
 public:
  /// Calls `handle` with `self` for each request.
  HttpServer(EventLoop& loop, int listening, const HttpLimits& limits, void (*handle)(evhttp_request*, void*),
             void* self);
  HttpServer(HttpServer&&) = delete;

  /// The limit holds for connections that are opened from now on.
  void set_max_body_bytes(std::size_t bytes);

 private:
  std::unique_ptr<evhttp, void (*)(evhttp*)> http_;
  std::size_t max_buffered_bytes_ = 0;  // of one connection
};

/// How many connections this thread has closed because no file descriptor was left.
std::uint64_t connections_turned_away();

/// Views into a request, valid as long as it lives. Empty if the request has no such part. `path_of` returns
/// the whole target if it has no path.
std::string_view path_of(evhttp_request* request);
std::string_view body_of(evhttp_request* request);
std::string_view header_of(evhttp_request* request, const char* name);

/// Decodes percent-encoded text. The result may contain NUL.
std::string percent_decoded(std::string_view text);

/// How many bytes the request line and headers have, to compare with kMaxHeaderBytes.
std::size_t header_bytes(evhttp_request* request);

}  // namespace hearsay::http_nodes
