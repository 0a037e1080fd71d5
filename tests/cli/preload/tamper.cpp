// Tampers with the sockets of libcurl, and with trapped calls, by LD_PRELOAD. Variables of the environment
// say how:
//
//   TAMPER_REQUESTS, TAMPER_RESPONSES   "old|new" replaces a text by another one of the same length
//   TAMPER_STALL                        every 7th request stalls the process for so many microseconds
//   TAMPER_SWALLOW, TAMPER_FAIL         requests vanish, or fail
//   TAMPER_INTERRUPT                    a signal interrupts every 7th answer to a trapped call

#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdarg>
#include <cstdlib>
#include <string>
#include <string_view>

namespace {

void replace(const char* variable, char* bytes, std::size_t size) {
  const char* const value = std::getenv(variable);
  if (value == nullptr) return;
  const std::string_view rule = value;
  const std::string_view old = rule.substr(0, rule.size() / 2);
  const std::string_view text(bytes, size);
  for (std::size_t at = text.find(old); at != std::string_view::npos; at = text.find(old, at + 1))
    rule.copy(bytes + at, old.size(), old.size() + 1);
}

}  // namespace

extern "C" ssize_t send(int socket, const void* bytes, std::size_t size, int flags) {
  static int sent = 0;
  if (const char* const stall = std::getenv("TAMPER_STALL"); stall != nullptr && ++sent % 7 == 0)
    usleep(static_cast<useconds_t>(std::atoi(stall)));
  if (std::getenv("TAMPER_SWALLOW") != nullptr) return static_cast<ssize_t>(size);
  if (std::getenv("TAMPER_FAIL") != nullptr) {
    errno = EPERM;
    return -1;
  }
  std::string copy(static_cast<const char*>(bytes), size);
  replace("TAMPER_REQUESTS", copy.data(), size);
  return sendto(socket, copy.data(), size, flags, nullptr, 0);
}

extern "C" ssize_t recv(int socket, void* bytes, std::size_t size, int flags) {
  const ssize_t received = recvfrom(socket, bytes, size, flags, nullptr, nullptr);
  if (received > 0)
    replace("TAMPER_RESPONSES", static_cast<char*>(bytes), static_cast<std::size_t>(received));
  return received;
}

extern "C" int ioctl(int descriptor, unsigned long request, ...) noexcept {
  static int answers = 0;
  if (request == SECCOMP_IOCTL_NOTIF_SEND && std::getenv("TAMPER_INTERRUPT") != nullptr &&
      ++answers % 7 == 0) {
    errno = EINTR;
    return -1;
  }
  va_list rest;
  va_start(rest, request);
  void* const argument = va_arg(rest, void*);
  va_end(rest);
  return static_cast<int>(syscall(SYS_ioctl, descriptor, request, argument));
}
