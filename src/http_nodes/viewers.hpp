#pragma once

// Serves the dashboard of a running cluster, and streams updates to browsers as server-sent events.

#include <functional>
#include <map>
#include <string>
#include <string_view>

struct evhttp_connection;
struct evhttp_request;

namespace hearsay::http_nodes {

class DashboardViewers {
 public:
  /// `recording` returns the JSON that a new browser loads first.
  explicit DashboardViewers(std::function<std::string()> recording) : recording_(std::move(recording)) {}
  ~DashboardViewers();
  DashboardViewers(const DashboardViewers&) = delete;
  DashboardViewers& operator=(const DashboardViewers&) = delete;

  /// Answers a request for the dashboard, its files or its event stream. Returns false for any other `path`.
  bool answer(evhttp_request* request, std::string_view path);

  /// Sends an event to all browsers. Closes the connection of any browser that reads too slowly.
  void broadcast(std::string_view event, const std::string& data);

  bool empty() const { return listening_.empty(); }

 private:
  static void gone(evhttp_connection* connection, void* self);
  void listen(evhttp_request* request);

  std::function<std::string()> recording_;
  std::map<evhttp_connection*, evhttp_request*> listening_;
};

}  // namespace hearsay::http_nodes
