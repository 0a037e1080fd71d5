// A server with two threads, for tests of detectors and of stalls. It answers each line on port 8000 with
// "ok". The lines "free" and "overflow" cause those bugs. A timer takes two locks in the wrong order.

#include <arpa/inet.h>
#include <pthread.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstring>

namespace {

pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER;
pthread_mutex_t second = PTHREAD_MUTEX_INITIALIZER;
volatile std::sig_atomic_t is_ending = 0;

void* tick(void*) {
  for (;;) {
    usleep(20'000);
    pthread_mutex_lock(&second);
    pthread_mutex_lock(&first);
    pthread_mutex_unlock(&first);
    pthread_mutex_unlock(&second);
  }
}

int serve(const char* line) {
  volatile int number = INT_MAX;
  int* volatile freed = new int(0);
  delete freed;
  if (std::strcmp(line, "free\n") == 0)
    number = *freed;  // NOLINT(clang-analyzer-cplusplus.NewDelete): the planted bug
  if (std::strcmp(line, "overflow\n") == 0) number = number + 1;
  pthread_mutex_lock(&first);
  std::fputs(line, stderr);
  pthread_mutex_lock(&second);
  pthread_mutex_unlock(&second);
  pthread_mutex_unlock(&first);
  return number;
}

}  // namespace

int main() {
  struct sigaction ending = {};
  ending.sa_handler = [](int number) { is_ending = number; };
  sigaction(SIGTERM, &ending, nullptr);
  const int door = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in here = {AF_INET, htons(8000), {htonl(INADDR_LOOPBACK)}, {}};
  pthread_t timer = {};
  const int yes = 1;
  if (door < 0 || setsockopt(door, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      bind(door, reinterpret_cast<const sockaddr*>(&here), sizeof here) != 0 || listen(door, 16) != 0 ||
      pthread_create(&timer, nullptr, tick, nullptr) != 0)
    return 1;
  while (is_ending == 0) {
    std::array<char, 32> line = {};
    const int client = accept(door, nullptr, nullptr);
    if (client < 0 || read(client, line.data(), line.size() - 1) <= 0) continue;
    serve(line.data());
    send(client, "ok\n", 3, MSG_NOSIGNAL);
    close(client);
  }
}
