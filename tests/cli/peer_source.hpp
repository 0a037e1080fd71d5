#pragma once

// The source of a small server in C, which needs nothing else in its image: peer NAME
//
// Each second it greets all addresses of the name, and all peers that it has heard. A peer that is silent for
// three seconds is down. If it comes back, FLAW=crashes ends the server, and FLAW=resents ignores that peer.

namespace hearsay::cli {

inline constexpr const char* kSourceOfPeer = R"c(#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

struct Peer {
  struct sockaddr_in address;
  time_t heard;
  int is_up;
};

static struct Peer peers[16];
static int count;
static int* volatile nowhere;

static int has_flaw(const char* name) { return getenv("FLAW") && strcmp(getenv("FLAW"), name) == 0; }

static int takes_back(void) {
  if (has_flaw("crashes")) *nowhere = 1;
  return !has_flaw("resents");
}

static struct Peer* peer_at(const struct sockaddr_in* address) {
  for (int i = 0; i < count; ++i)
    if (peers[i].address.sin_addr.s_addr == address->sin_addr.s_addr) return &peers[i];
  peers[count].address = *address;
  return &peers[count++];
}

static void hear(int door) {
  struct sockaddr_in from;
  socklen_t size = sizeof from;
  char byte;
  if (recvfrom(door, &byte, 1, 0, (struct sockaddr*)&from, &size) < 0) return;
  struct Peer* peer = peer_at(&from);
  if (!peer->is_up && (peer->heard == 0 || takes_back())) {
    peer->is_up = 1;
    printf("up: %s\n", inet_ntoa(from.sin_addr));
  }
  peer->heard = time(NULL);
}

static void greet(int door, const char* name) {
  const struct addrinfo wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_DGRAM};
  struct addrinfo* found;
  if (getaddrinfo(name, "7000", &wanted, &found) == 0) {
    for (struct addrinfo* each = found; each; each = each->ai_next)
      peer_at((struct sockaddr_in*)each->ai_addr);
    freeaddrinfo(found);
  }
  for (struct Peer* peer = peers; peer < peers + count; ++peer) {
    sendto(door, "!", 1, 0, (struct sockaddr*)&peer->address, sizeof peer->address);
    if (peer->is_up && time(NULL) > peer->heard + 3) {
      peer->is_up = 0;
      printf("down: %s\n", inet_ntoa(peer->address.sin_addr));
    }
  }
}

int main(int words, char** word) {
  const struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons(7000)};
  struct pollfd door = {.fd = socket(AF_INET, SOCK_DGRAM, 0), .events = POLLIN};
  if (words != 2 || bind(door.fd, (const struct sockaddr*)&own, sizeof own) != 0) return 2;
  setvbuf(stdout, NULL, _IOLBF, 0);
  printf("runs as %d:%d, process %d\n", (int)getuid(), (int)getgid(), (int)getpid());
  for (time_t due = 0;;) {
    if (time(NULL) >= due) {
      due = time(NULL) + 1;
      greet(door.fd, word[1]);
    }
    if (poll(&door, 1, 1000) > 0) hear(door.fd);
  }
}
)c";

}  // namespace hearsay::cli
