// Browsers that watch a running cluster.

#include "http_nodes/viewers.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <string>

#include "http_nodes/http.hpp"
#include "http_nodes/listener.hpp"
#include "http_nodes/loop.hpp"
#include "tests/support/socket.hpp"

namespace hearsay::http_nodes {
namespace {

/// A browser that reads only when it is told to.
class Browser {
 public:
  explicit Browser(std::uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(::connect(socket_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    const std::string_view request = "GET /events HTTP/1.0\r\n\r\n";  // so that the answer has no chunks
    EXPECT_EQ(::send(socket_.get(), request.data(), request.size(), 0), std::ssize(request));
  }

  /// Reads what has come. Returns all that it read so far.
  const std::string& read() {
    std::string part(1 << 16, '\0');
    for (ssize_t size = 1; size > 0;) {
      size = ::recv(socket_.get(), part.data(), part.size(), MSG_DONTWAIT);
      if (size > 0) all_.append(part, 0, static_cast<std::size_t>(size));
    }
    return all_;
  }

 private:
  testing::Descriptor socket_;
  std::string all_;
};

// 60 MB are more than the system buffers for a connection, and far more than Hearsay buffers. A browser that
// was cut off connects again, and asks for what it missed.
TEST(Viewers, ABrowserThatDoesNotReadIsCutOff) {
  constexpr int kEvents = 600;
  EventLoop loop;
  DashboardViewers viewers([] { return std::string(); });
  Listener listener(0, "");
  listener.listen();
  const HttpServer http(
      loop, listener.descriptor(), {.body_bytes = 1024, .header_bytes = 1024},
      [](evhttp_request* request, void* self) {
        static_cast<DashboardViewers*>(self)->answer(request, "/events");
      },
      &viewers);
  const Browser sleeps(listener.port());
  while (viewers.empty()) loop.turn(kSecond);
  int told = 0;
  for (; told < kEvents && !viewers.empty(); ++told) {
    viewers.broadcast("version", std::string(100'000, 'x'));
    loop.turn(0);
  }
  EXPECT_GT(told, 10) << "1 MB may wait for it";
  EXPECT_LT(told, kEvents);
  Browser reads(listener.port());
  while (viewers.empty()) loop.turn(kSecond);
  while (reads.read().find("event: last") == std::string::npos) {
    viewers.broadcast("last", "");
    loop.turn(kMillisecond);
  }
}

}  // namespace
}  // namespace hearsay::http_nodes
