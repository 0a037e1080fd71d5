#pragma once

#include <curl/curl.h>

#include <memory>
#include <unordered_map>

#include "http_nodes/loop.hpp"

namespace hearsay::http_nodes {

/// A libcurl multi handle whose sockets and timers are served by an `EventLoop`. It is not thread-safe.
class CurlMulti {
 public:
  /// `connections` is how many connections stay open between transfers. `loop` must outlive this object.
  CurlMulti(EventLoop& loop, long connections);
  CurlMulti(const CurlMulti&) = delete;
  CurlMulti& operator=(const CurlMulti&) = delete;

  /// Adds a transfer, which the next `run_timers` starts. Remove `easy` before it is freed.
  void add(CURL* easy);
  CURLMcode remove(CURL* easy);

  /// Starts the transfers that were added, and handles libcurl's expired timers.
  void run_timers();

  /// Returns a finished transfer and sets `result`. Returns null if there is none.
  CURL* next_finished(CURLcode& result);

 private:
  // The libevent events of one socket. A socket stays registered while its connection lives, even if it is
  // idle. Registering it for each transfer would cost two system calls.
  struct Watch {
    Event read;
    // A one-shot event, since libcurl waits to write only while it connects, or sends a body in parts.
    Event write;
    bool reading = false;
    bool wants_read = false;
    bool wants_write = false;
  };

  struct FreeMulti {
    void operator()(CURLM* multi) const { curl_multi_cleanup(multi); }
  };

  static int on_socket(CURL* easy, curl_socket_t socket, int what, void* self, void* unused);
  static int on_timer(CURLM* multi, long timeout_ms, void* self);
  static int on_open(void* self, curl_socket_t socket, curlsocktype purpose);
  static int on_close(void* self, curl_socket_t socket);
  static void on_readable(int socket, short what, void* self);
  static void on_writable(int socket, short what, void* self);
  static void on_timeout(int unused, short what, void* self);

  void watch(curl_socket_t socket, int what);
  void read(curl_socket_t socket);
  void write(curl_socket_t socket);
  Watch make_watch(curl_socket_t socket);

  EventLoop& loop_;
  Event timer_;
  bool is_timer_due_ = false;
  std::unordered_map<curl_socket_t, Watch> watches_;
  // Declared last so that it is freed first, since its callbacks use the other members.
  std::unique_ptr<CURLM, FreeMulti> multi_;
};

}  // namespace hearsay::http_nodes
