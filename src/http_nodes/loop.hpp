#pragma once

#include <exception>
#include <memory>

#include "base/time.hpp"

struct event;
struct event_base;
struct timeval;

namespace hearsay::http_nodes {

struct FreeEvent {
  void operator()(event* freed) const;
};
using Event = std::unique_ptr<event, FreeEvent>;

/// Adds an event to its loop. Throws `CannotRun` if libevent refuses.
void add_event(const Event& event, const timeval* timeout = nullptr);

/// A libevent event loop. Its callbacks are called by C code, which exceptions must not cross, so `guard`
/// catches them and `turn` rethrows them. It is not thread-safe.
class EventLoop {
 public:
  EventLoop();
  ~EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  event_base* base() const { return base_; }

  /// Runs `work` inside a callback. If `work` throws, the current or the next `turn` throws that exception.
  template <typename Work>
  void guard(Work work) noexcept {
    try {
      work();
    } catch (...) {
      keep(std::current_exception());
    }
  }

  /// Handles the events that are ready. If there are none, waits for one, but no longer than `longest`.
  void turn(Duration longest);

 private:
  void keep(std::exception_ptr thrown) noexcept;
  void rethrow();

  event_base* base_;
  Event timer_;
  std::exception_ptr thrown_;  // The first exception that a callback has thrown.
};

}  // namespace hearsay::http_nodes
