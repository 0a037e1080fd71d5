// A server that gossips over UDP, and logs what it really holds: truthful KIND ADDRESS PEER...
//
// KIND is set, map or owners. A client sends "put KEY VERSION", "del KEY 0" or "all". The later write
// of a key wins. No description matches the lines "truth" and "took", which are for the tests.
//
// These variables change it:
//   REPAIR   From this second of its life on, it sends all that it has to all peers every two seconds.
//   SAVE     It syncs each change to its data directory.
//   HUB      It sends a write only to node 0, which passes it on to one peer every 300 ms.
//   COUNTS   It also makes the versions 1, 2, 3 and so on itself, one every five seconds.

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace {

constexpr int kPort = 7000;

bool is_set(const char* name) { return std::getenv(name) != nullptr; }

long now_ms() {
  const auto time = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

long wall_time() { return std::chrono::system_clock::now().time_since_epoch().count(); }

sockaddr_in address_of(const std::string& text) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(kPort);
  address.sin_addr.s_addr = inet_addr(text.c_str());
  return address;
}

int bound_socket(int type, const std::string& own) {
  const int door = socket(AF_INET, type, 0);
  if (door < 0) std::exit(1);
  const int yes = 1;
  if (type == SOCK_STREAM) setsockopt(door, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address = address_of(own);
  if (bind(door, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) std::exit(1);
  return door;
}

class Server {
 public:
  Server(std::string kind, std::string own, std::vector<std::string> peers)
      : kind_(std::move(kind)), own_(std::move(own)), peers_(std::move(peers)) {
    std::ifstream file(folder_ + "/held");
    if (is_set("SAVE")) merge(file);
    changed();
    listen(listener_, 16);
  }

  [[noreturn]] void run() {
    for (long ticks = 0, next = now_ms();;) {
      std::array<pollfd, 2> ready = {{{udp_, POLLIN, 0}, {listener_, POLLIN, 0}}};
      poll(ready.data(), ready.size(), static_cast<int>(std::max(next - now_ms(), 0L)));
      if (ready[0].revents != 0) receive();
      if (ready[1].revents != 0) serve(accept(listener_, nullptr, nullptr));
      if (!relays_.empty() && now_ms() >= relay_at_) relay();
      if (now_ms() < next) continue;
      next = now_ms() + (is_set("HUB") ? 100 : 1'000);
      tick(++ticks, is_set("HUB") ? 10 : 1);
    }
  }

 private:
  struct Entry {
    int version = 0;  // A delete has none.
    long written = 0;
    std::string owner;
  };

  static std::string text_of(int key, const Entry& entry) {
    return std::to_string(key) + ' ' + std::to_string(entry.version) + ' ' + std::to_string(entry.written) +
           ' ' + entry.owner + '\n';
  }

  std::string state(bool only_own) const {
    std::string text;
    for (const auto& [key, entry] : held_)
      if (!only_own || entry.owner == own_) text += text_of(key, entry);
    return text;
  }

  std::string served(char separator) const {
    std::string text;
    for (const auto& [key, entry] : held_)
      if (entry.version != 0)
        text += (kind_ == "map" ? 'k' + std::to_string(key) + '=' : "v") + std::to_string(entry.version) +
                separator;
    return text;
  }

  void changed() const {
    std::printf("truth %s\n", served(' ').c_str());
    if (!is_set("SAVE")) return;
    const std::string text = state(kind_ == "owners");
    const int file = open((folder_ + "/held").c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
    const int folder = open(folder_.c_str(), O_RDONLY);
    if (file < 0 || folder < 0) std::exit(1);
    if (write(file, text.data(), text.size()) < 0 || fsync(file) != 0 || fsync(folder) != 0) std::exit(1);
    close(file);
    close(folder);
  }

  /// Returns the entries that were new.
  std::string merge(std::istream& in) {
    std::string news;
    Entry entry;
    for (int key = 0; in >> key >> entry.version >> entry.written >> entry.owner;)
      if (held_[key].written < entry.written) {
        held_[key] = entry;
        news += text_of(key, entry);
        std::printf("stored %d\n", entry.version);
      }
    return news;
  }

  void send(const std::string& peer, const std::string& entries) const {
    const sockaddr_in to = address_of(peer);
    const std::string text = own_ + ' ' + std::to_string(born_) + '\n' + entries;
    sendto(udp_, text.data(), text.size(), 0, reinterpret_cast<const sockaddr*>(&to), sizeof to);
  }

  bool is_hub() const { return own_ < *std::ranges::min_element(peers_); }

  void spread(const std::string& news) {
    if (!is_set("HUB")) {
      for (const std::string& peer : peers_) send(peer, news);
    } else if (is_hub()) {
      for (const std::string& peer : peers_) relays_.emplace_back(peer, news);
    } else {
      send(*std::ranges::min_element(peers_), news);
    }
  }

  void relay() {
    send(relays_.front().first, relays_.front().second);
    relays_.pop_front();
    relay_at_ = now_ms() + 300;
  }

  void drop_entries_of(const std::string& owner) {
    if (kind_ == "owners" &&
        std::erase_if(held_, [&](const auto& each) { return each.second.owner == owner; }) > 0)
      changed();
  }

  void receive() {
    std::array<char, 8192> bytes = {};
    if (recv(udp_, bytes.data(), bytes.size() - 1, 0) <= 0) return;
    std::istringstream in(bytes.data());
    std::string sender;
    long born = 0;
    in >> sender >> born;
    if (std::ranges::count(peers_, sender) == 0) peers_.push_back(sender);
    heard_[sender] = now_ms();
    if (std::exchange(born_of_[sender], born) != born) drop_entries_of(sender);
    const std::string news = merge(in);
    if (news.empty()) return;
    changed();
    if (is_set("HUB") && is_hub()) spread(news);
  }

  void take(int key, int version) {
    std::istringstream in(text_of(key, {version, wall_time(), own_}));
    const std::string news = merge(in);
    changed();
    spread(news);
  }

  void serve(int client) {
    if (client < 0) return;
    std::array<char, 64> bytes = {};
    std::string answer = "ok\n";
    if (read(client, bytes.data(), bytes.size() - 1) > 0) {
      std::istringstream in(bytes.data());
      std::string verb;
      int key = 0;
      int version = 0;
      if (in >> verb >> key >> version) {
        std::printf("took %d\n", version);
        take(key, version);
      } else {
        answer = served('\n');
      }
    }
    if (write(client, answer.data(), answer.size()) < 0) std::perror("write");
    close(client);
  }

  void tick(long ticks, long in_second) {
    if (is_set("COUNTS") && ticks % (5 * in_second) == 0) {
      ++counted_;
      take(counted_, counted_);
    }
    if (ticks % (2 * in_second) != 1 % (2 * in_second)) return;
    const char* const first_repair = std::getenv("REPAIR");
    const bool repairs =
        first_repair != nullptr && ticks >= in_second * std::strtol(first_repair, nullptr, 10);
    for (const std::string& peer : peers_) {
      send(peer, repairs ? state(kind_ == "owners") : "");
      if (now_ms() - heard_[peer] > 7'000) drop_entries_of(peer);
    }
  }

  std::string kind_;
  std::string own_;
  std::vector<std::string> peers_;
  std::string folder_ = std::getenv("NODE_DIR");
  int udp_ = bound_socket(SOCK_DGRAM, own_);
  int listener_ = bound_socket(SOCK_STREAM, own_);
  long born_ = wall_time();
  std::map<int, Entry> held_;
  std::map<std::string, long> heard_;
  std::map<std::string, long> born_of_;
  std::deque<std::pair<std::string, std::string>> relays_;
  long relay_at_ = 0;
  int counted_ = 0;
};

}  // namespace

int main(int count, char** words) {
  if (count < 4 || std::setvbuf(stdout, nullptr, _IOLBF, 0) != 0) return 1;
  Server(words[1], words[2], {words + 3, words + count}).run();
}
