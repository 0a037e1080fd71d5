// A broadcast node for Maelstrom. It sends each write until all neighbours have acknowledged it.
//
//     g++ -std=c++23 -O2 examples/broadcast.cpp -o broadcast && hearsay try ./broadcast

#include <chrono>
#include <iostream>
#include <mutex>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <thread>
#include <utility>

using Json = nlohmann::json;

class Node {
 public:
  void hear(const Json& message) {
    const std::scoped_lock lock(mutex_);
    const std::string source = message["src"];
    const Json& body = message["body"];
    const std::string type = body["type"];
    Json answer = {{"type", type + "_ok"}};
    if (body.contains("msg_id")) answer["in_reply_to"] = body["msg_id"];
    if (type == "init") {
      me_ = body["node_id"];
    } else if (type == "topology") {
      neighbours_ = body["topology"][me_].get<std::set<std::string>>();
    } else if (type == "broadcast") {
      take_in(body["message"], source);
    } else if (type == "read") {
      answer["messages"] = seen_;
    } else if (type == "tell") {
      take_in(body["version"], source);
      answer["version"] = body["version"];
    } else if (type == "tell_ok") {
      unheard_.erase({source, body["version"]});
      return;
    }
    send(source, answer);
  }

  void tell_again() {
    const std::scoped_lock lock(mutex_);
    for (const auto& [neighbour, version] : unheard_) tell(neighbour, version);
  }

 private:
  void take_in(int version, const std::string& source) {
    if (!seen_.insert(version).second) return;
    for (const std::string& neighbour : neighbours_) {
      if (neighbour == source) continue;
      unheard_.emplace(neighbour, version);
      tell(neighbour, version);
    }
  }

  void tell(const std::string& neighbour, int version) const {
    send(neighbour, {{"type", "tell"}, {"version", version}});
  }

  void send(const std::string& to, const Json& body) const {
    std::cout << Json{{"src", me_}, {"dest", to}, {"body", body}} << std::endl;
  }

  std::mutex mutex_;
  std::string me_;
  std::set<std::string> neighbours_;
  std::set<int> seen_;
  std::set<std::pair<std::string, int>> unheard_;  // neighbour and version: not acknowledged yet
};

int main() {
  Node node;
  std::jthread again([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
      node.tell_again();
    }
  });
  for (std::string line; std::getline(std::cin, line);) node.hear(Json::parse(line));
}
