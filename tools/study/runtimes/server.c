// server ADDRESS PEER...: the gossip server that server.toml describes.
#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { kPort = 7000, kInterval = 500, kTimeout = 5000, kMostNodes = 64, kMostWrites = 65536 };
static char writes[kMostWrites] = ".", bytes[kMostWrites];
static struct sockaddr_in nodes[kMostNodes];  // The first is this one.
static long alive_until[kMostNodes], length = 1, typed, due;
static unsigned long shown;

static long now() {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void learn(long version) {
  if (version < 0 || version >= kMostWrites || writes[version] == 'x') return;
  while (length <= version) writes[length++] = '.';
  writes[version] = 'x';
  printf("has %ld\n", version);
}

static void gossip(int udp, int count, char** names) {
  unsigned long members = 1;
  for (int i = 1; i < count; ++i) members |= alive_until[i] > now() ? 1UL << i : 0;
  for (int i = 0; i < count && members != shown; ++i)
    if (members >> i & 1) printf("%s %s%s", i ? "" : "members", names[i], members >> i == 1 ? "\n" : "");
  shown = members;
  for (int i = 1; i < count; ++i) sendto(udp, writes, length, 0, (struct sockaddr*)&nodes[i], sizeof *nodes);
  due = now() + kInterval;
}

int main(int argc, char** argv) {
  const int count = argc - 1, udp = socket(AF_INET, SOCK_DGRAM, 0);
  if (count < 1 || count > kMostNodes || udp < 0) return 1;
  for (int i = 0; i < count; ++i)
    nodes[i] = (struct sockaddr_in){AF_INET, htons(kPort), {inet_addr(argv[i + 1])}, {}};
  if (bind(udp, (struct sockaddr*)nodes, sizeof *nodes) != 0 || setvbuf(stdout, nullptr, _IOLBF, 0) != 0)
    return 1;
  for (struct pollfd files[] = {{STDIN_FILENO, POLLIN, 0}, {udp, POLLIN, 0}};;) {
    const long wait = due - now();
    if (wait <= 0) gossip(udp, count, argv + 1);
    if (wait <= 0 || poll(files, 2, (int)wait) <= 0) continue;
    if (files[0].revents) {
      const ssize_t size = read(STDIN_FILENO, bytes, sizeof bytes);
      if (size <= 0) files[0].fd = -1;
      for (ssize_t i = 0; i < size; ++i) {
        if (bytes[i] == '\n') learn(typed);
        typed = bytes[i] == '\n' ? 0 : typed * 10 + bytes[i] - '0';
      }
    }
    if (!files[1].revents) continue;
    struct sockaddr_in sender = {};
    socklen_t room = sizeof sender;
    const ssize_t size = recvfrom(udp, bytes, sizeof bytes, 0, (struct sockaddr*)&sender, &room);
    for (int i = 1; i < count; ++i)
      if (nodes[i].sin_addr.s_addr == sender.sin_addr.s_addr) alive_until[i] = now() + kTimeout;
    for (ssize_t i = 0; i < size; ++i)
      if (bytes[i] == 'x') learn(i);
  }
}
