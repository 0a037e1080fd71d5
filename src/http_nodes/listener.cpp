#include "http_nodes/listener.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "base/errors.hpp"

namespace hearsay::http_nodes {
namespace {

constexpr int kBacklog = 1024;

[[noreturn]] void refuse_to_run(std::uint16_t port, const char* what, const char* any_port) {
  if (errno == EADDRINUSE && port == 0) throw CannotRun("no free port is left on 127.0.0.1");
  if (errno == EADDRINUSE)
    throw CannotRun(
        fmt::format("port {} is already in use on 127.0.0.1; to get a free port, give {}", port, any_port));
  if (errno == EACCES) throw CannotRun(fmt::format("port {} needs privileges; use one from 1024 on", port));
  throw CannotRun(fmt::format("cannot {} on port {}: {}", what, port, std::strerror(errno)));
}

void set_option(int descriptor, int level, int option, int value = 1) {
  setsockopt(descriptor, level, option, &value, sizeof value);
}

// Returns a socket that is bound to `port`. Accepted connections inherit TCP_NODELAY from it.
int bound(std::uint16_t port, const char* any_port) {
  const int descriptor = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) refuse_to_run(port, "open a socket", any_port);
  set_option(descriptor, SOL_SOCKET, SO_REUSEADDR);
  set_option(descriptor, IPPROTO_TCP, TCP_NODELAY);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  if (bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return descriptor;
  const int error = errno;
  close(descriptor);
  errno = error;
  refuse_to_run(port, "bind", any_port);
}

std::uint16_t port_of(int descriptor) {
  sockaddr_in address = {};
  socklen_t size = sizeof address;
  getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin_port);
}

}  // namespace

// If `port` is 0, the kernel chooses a port, which is then bound again by number with a second socket, before
// the first one closes. The reason: when a socket stops listening, the kernel may reuse a port that it chose
// for an outgoing connection, but not one that was bound by number.
Listener::Listener(std::uint16_t port, const char* any_port)
    : descriptor_(bound(port, any_port)), port_(port_of(descriptor_)), any_port_(any_port) {
  if (port != 0) return;
  const int chosen = descriptor_;
  try {
    descriptor_ = bound(port_, any_port);
  } catch (...) {
    close(chosen);
    throw;
  }
  close(chosen);
}

Listener::~Listener() { close(descriptor_); }

// SO_REUSEADDR lets the socket listen while old connections of its port are still closing. But it also lets
// other programs take the port while the socket does not listen, so `refuse` clears it.
void Listener::listen() {
  set_option(descriptor_, SOL_SOCKET, SO_REUSEADDR);
  if (::listen(descriptor_, kBacklog) != 0) refuse_to_run(port_, "listen", any_port_);
}

void Listener::refuse() {
  set_option(descriptor_, SOL_SOCKET, SO_REUSEADDR, 0);
  shutdown(descriptor_, SHUT_RDWR);
}

}  // namespace hearsay::http_nodes
