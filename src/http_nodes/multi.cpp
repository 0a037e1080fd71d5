#include "http_nodes/multi.hpp"

#include <event2/event.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <new>

#include "http_nodes/libraries.hpp"

namespace hearsay::http_nodes {

CurlMulti::CurlMulti(EventLoop& loop, long connections)
    : loop_(loop), timer_(evtimer_new(loop.base(), &CurlMulti::on_timeout, this)), multi_(curl_multi_init()) {
  if (multi_ == nullptr || timer_ == nullptr) throw std::bad_alloc();
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETFUNCTION, &CurlMulti::on_socket));
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETDATA, this));
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_TIMERFUNCTION, &CurlMulti::on_timer));
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_TIMERDATA, this));
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_MAXCONNECTS, connections));
  check_curl(curl_multi_setopt(multi_.get(), CURLMOPT_PIPELINING, long{CURLPIPE_NOTHING}));
}

void CurlMulti::add(CURL* easy) {
  check_curl(curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, &CurlMulti::on_open));
  check_curl(curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, &CurlMulti::on_close));
  check_curl(curl_easy_setopt(easy, CURLOPT_CLOSESOCKETDATA, this));
  check_curl(curl_multi_add_handle(multi_.get(), easy));
}

CURLMcode CurlMulti::remove(CURL* easy) { return curl_multi_remove_handle(multi_.get(), easy); }

void CurlMulti::run_timers() {
  if (!is_timer_due_) return;
  is_timer_due_ = false;
  int running = 0;
  check_curl(curl_multi_socket_action(multi_.get(), CURL_SOCKET_TIMEOUT, 0, &running));
}

CURL* CurlMulti::next_finished(CURLcode& result) {
  int left = 0;
  while (const CURLMsg* message = curl_multi_info_read(multi_.get(), &left)) {
    if (message->msg != CURLMSG_DONE) continue;
    result = message->data.result;
    return message->easy_handle;
  }
  return nullptr;
}

int CurlMulti::on_socket(CURL*, curl_socket_t socket, int what, void* self, void*) {
  auto& multi = *static_cast<CurlMulti*>(self);
  multi.loop_.guard([&] { multi.watch(socket, what); });
  return 0;
}

void CurlMulti::watch(curl_socket_t socket, int what) {
  const auto [found, is_new] = watches_.try_emplace(socket);
  Watch& watch = found->second;
  if (is_new) watch = make_watch(socket);
  watch.wants_read = what == CURL_POLL_IN || what == CURL_POLL_INOUT;
  if (watch.wants_read && !watch.reading) {
    add_event(watch.read);
    watch.reading = true;
  }
  watch.wants_write = what == CURL_POLL_OUT || what == CURL_POLL_INOUT;
  if (watch.wants_write) add_event(watch.write);
}

CurlMulti::Watch CurlMulti::make_watch(curl_socket_t socket) {
  Watch watch;
  watch.read.reset(event_new(loop_.base(), socket, EV_READ | EV_PERSIST, &CurlMulti::on_readable, this));
  watch.write.reset(event_new(loop_.base(), socket, EV_WRITE, &CurlMulti::on_writable, this));
  if (watch.read == nullptr || watch.write == nullptr) throw std::bad_alloc();
  return watch;
}

void CurlMulti::on_readable(int socket, short, void* self) {
  auto& multi = *static_cast<CurlMulti*>(self);
  multi.loop_.guard([&] { multi.read(socket); });
}

void CurlMulti::read(curl_socket_t socket) {
  Watch& watch = watches_.at(socket);
  if (!watch.wants_read) {
    // The other side closed an idle connection; libcurl will see that when it wants to use it again.
    event_del(watch.read.get());
    watch.reading = false;
    return;
  }
  int running = 0;
  check_curl(curl_multi_socket_action(multi_.get(), socket, CURL_CSELECT_IN, &running));
}

void CurlMulti::on_writable(int socket, short, void* self) {
  auto& multi = *static_cast<CurlMulti*>(self);
  multi.loop_.guard([&] { multi.write(socket); });
}

void CurlMulti::write(curl_socket_t socket) {
  int running = 0;
  check_curl(curl_multi_socket_action(multi_.get(), socket, CURL_CSELECT_OUT, &running));
  const auto found = watches_.find(socket);
  if (found != watches_.end() && found->second.wants_write) add_event(found->second.write);
}

// Makes a new socket close with a TCP reset. So no connection stays in TIME_WAIT, and repeated runs do not
// use up the free ports.
int CurlMulti::on_open(void*, curl_socket_t socket, curlsocktype) {
  const linger abortive_close = {1, 0};
  setsockopt(socket, SOL_SOCKET, SO_LINGER, &abortive_close, sizeof abortive_close);
  return CURL_SOCKOPT_OK;
}

int CurlMulti::on_timer(CURLM*, long timeout_ms, void* self) {
  auto* multi = static_cast<CurlMulti*>(self);
  event* timer = multi->timer_.get();
  multi->is_timer_due_ = timeout_ms == 0;
  if (timeout_ms <= 0) return event_del(timer);
  const timeval timeout = {timeout_ms / 1000, timeout_ms % 1000 * 1000};
  return event_add(timer, &timeout);
}

void CurlMulti::on_timeout(int, short, void* self) { static_cast<CurlMulti*>(self)->is_timer_due_ = true; }

int CurlMulti::on_close(void* self, curl_socket_t socket) {
  static_cast<CurlMulti*>(self)->watches_.erase(socket);
  return close(socket);
}

}  // namespace hearsay::http_nodes
