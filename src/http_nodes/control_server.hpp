#pragma once

// The HTTP side of a cluster's control interface.

#include <cstdint>

#include "http_nodes/control/api.hpp"
#include "http_nodes/http.hpp"
#include "http_nodes/listener.hpp"
#include "http_nodes/viewers.hpp"

namespace hearsay::http_nodes {

class EventLoop;

class ControlServer {
 public:
  /// Starts to serve `api` on `port` of 127.0.0.1, or on a free port if that is 0. Also serves the dashboard,
  /// unless `viewers` is null. `loop`, `api` and `viewers` must outlive the server. Throws `CannotRun` if the
  /// port is not available.
  ControlServer(std::uint16_t port, EventLoop& loop, control::Api& api, DashboardViewers* viewers);

  std::uint16_t port() const { return listener_.port(); }

 private:
  static void handle(evhttp_request* request, void* self);
  void handle(evhttp_request* request);

  Listener listener_;
  EventLoop& loop_;
  control::Api& api_;
  DashboardViewers* viewers_;
  HttpServer http_;
};

}  // namespace hearsay::http_nodes
