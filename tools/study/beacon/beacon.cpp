// A tiny gossip server for studies and tests: beacon SALT TIMEOUT TRIES RESEND ADDRESS PEER...
//
// Nodes send heartbeats over UDP, and miss a peer after TIMEOUT ms. A client writes a line over TCP. Its node
// sends that line to each peer TRIES times, RESEND ms apart. SALT only changes the random numbers.

#include <arpa/inet.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <iostream>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace {

long now() { return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1); }

sockaddr_in address_of(const std::string& host) {
  return {AF_INET, htons(7000), {inet_addr(host.c_str())}, {}};
}

int open_socket(int type, const std::string& host) {
  const int descriptor = socket(AF_INET, type, 0);
  const sockaddr_in address = address_of(host);
  const int yes = 1;
  if (descriptor < 0 || setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    std::exit(1);
  if (type == SOCK_STREAM) listen(descriptor, 8);
  return descriptor;
}

std::string read_text(int descriptor) {
  std::array<char, 64> bytes = {};
  return {bytes.data(),
          static_cast<std::size_t>(std::max<ssize_t>(read(descriptor, bytes.data(), bytes.size()), 0))};
}

class Beacon {
 public:
  explicit Beacon(std::vector<std::string> words) : words_(std::move(words)) {}

  void step() {
    poll(sockets_.data(), sockets_.size(), static_cast<int>(std::max(0L, due_.begin()->first - now())));
    if (sockets_[0].revents != 0) hear(read_text(sockets_[0].fd));
    if (sockets_[1].revents != 0) take_write(accept(sockets_[1].fd, nullptr, nullptr));
    while (due_.begin()->first <= now()) send_to_peers(due_.extract(due_.begin()).mapped());
    std::erase_if(heard_, [this](const auto& peer) {
      const bool is_dead = now() - peer.second > std::stol(words_[1]);
      if (is_dead) std::cout << "down " + peer.first + '\n';
      return is_dead;
    });
  }

 private:
  /// A message has its text twice, so that damage shows.
  void send_to_peers(const std::string& text) {
    for (std::size_t i = 5; i < words_.size(); ++i) {
      const sockaddr_in peer = address_of(words_[i]);
      sendto(sockets_[0].fd, (text + text).data(), 2 * text.size(), 0,
             reinterpret_cast<const sockaddr*>(&peer), sizeof peer);
    }
    if (text == host_) due_.emplace(now() + 800 + static_cast<long>(random_() % 400), text);
  }

  void hear(const std::string& message) {
    const std::string text = message.substr(message.size() / 2);
    if (text.empty() || message != text + text) return;
    if (text[0] == 'v' && writes_.insert(text).second) std::cout << text;
    if (text[0] != 'v' && heard_.insert_or_assign(text, now()).second) std::cout << "up " + text + '\n';
  }

  void take_write(int client) {
    if (client < 0) return;
    const std::string text = read_text(client);
    hear(text + text);
    for (long i = 0; i < std::stol(words_[2]); ++i) due_.emplace(now() + i * std::stol(words_[3]), text);
    send(client, "ok\n", 3, MSG_NOSIGNAL);
    close(client);
  }

  std::vector<std::string> words_;
  std::string host_ = words_.at(4);
  std::mt19937 random_{
      std::hash<std::string>()(words_[0] + host_ + std::to_string(std::random_device("/dev/urandom")()))};
  std::array<pollfd, 2> sockets_ = {
      {{open_socket(SOCK_DGRAM, host_), POLLIN, 0}, {open_socket(SOCK_STREAM, host_), POLLIN, 0}}};
  std::multimap<long, std::string> due_ = {{0, host_}};
  std::map<std::string, long> heard_;
  std::set<std::string> writes_;
};

}  // namespace

int main(int count, char** words) try {
  Beacon beacon({words + 1, words + count});
  std::cout << std::unitbuf << "ready\n";
  while (true) beacon.step();
} catch (const std::exception&) {
  return 64;
}
