#include "http_nodes/loop.hpp"

#include <event2/event.h>
#include <sys/time.h>

#include <csignal>
#include <new>
#include <utility>

#include "base/errors.hpp"
#include "http_nodes/libraries.hpp"

namespace hearsay::http_nodes {
namespace {

event_base* make_base() {
  start_libraries();
  const std::unique_ptr<event_config, void (*)(event_config*)> config(event_config_new(), &event_config_free);
  event_config_set_flag(config.get(), EVENT_BASE_FLAG_PRECISE_TIMER);
  // With the following flag, libevent may remove a socket from epoll after it was closed. By then, another
  // thread may have reused the descriptor. That does no harm, but the thread sanitizer reports it as a race.
#ifndef HEARSAY_THREAD_SANITIZER
  event_config_set_flag(config.get(), EVENT_BASE_FLAG_EPOLL_USE_CHANGELIST);
#endif
  event_base* base = event_base_new_with_config(config.get());
  if (base == nullptr) throw std::bad_alloc();
  return base;
}

}  // namespace

void FreeEvent::operator()(event* freed) const { event_free(freed); }

void add_event(const Event& event, const timeval* timeout) {
  if (event_add(event.get(), timeout) != 0) throw CannotRun("libevent cannot watch a socket or a timer");
}

// Ignores SIGPIPE, so that a write to a closed connection fails instead of killing the process.
EventLoop::EventLoop() : base_(make_base()), timer_(evtimer_new(base_, [](int, short, void*) {}, nullptr)) {
  std::signal(SIGPIPE, SIG_IGN);
}

EventLoop::~EventLoop() {
  timer_.reset();
  event_base_free(base_);
}

void EventLoop::turn(Duration longest) {
  rethrow();
  const timeval timeout = {longest / kSecond, longest % kSecond};
  add_event(timer_, &timeout);
  if (event_base_loop(base_, EVLOOP_ONCE) < 0) throw CannotRun("the event loop of libevent failed");
  rethrow();
}

void EventLoop::keep(std::exception_ptr thrown) noexcept {
  if (!thrown_) thrown_ = std::move(thrown);
  event_base_loopbreak(base_);
}

void EventLoop::rethrow() {
  if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
}

}  // namespace hearsay::http_nodes
