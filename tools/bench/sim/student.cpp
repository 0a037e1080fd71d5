// What a good student would write in an hour: a simulation of push with std::priority_queue. It only counts
// messages and finds out whether the version committed.

#include <queue>
#include <random>
#include <stdexcept>
#include <vector>

#include "tools/bench/exchange.hpp"
#include "tools/bench/process.hpp"
#include "tools/bench/sim/contestant.hpp"

namespace hearsay::bench::sim {
namespace {

struct Event {
  double at;
  std::uint32_t node;
  int round;  // the round of a timer; 0: a message arrives
  bool operator>(const Event& other) const { return at > other.at; }
};

/// Simulates one version in a cluster of `nodes` nodes, as in loss.toml. Returns how many messages were sent.
std::uint64_t simulate(std::uint32_t nodes, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  std::uniform_int_distribution<std::uint32_t> any_node(0, nodes - 1);
  std::uniform_real_distribution<double> latency(0.001, 0.050);
  std::bernoulli_distribution lost(0.1);
  std::priority_queue<Event, std::vector<Event>, std::greater<>> events;
  std::vector<char> holds(nodes);
  std::uint64_t sent = 0;
  const auto send = [&](double now) {
    for (int i = 0; i < 3; ++i, ++sent)
      if (!lost(random)) events.push({now + latency(random), any_node(random), 0});
  };
  send(1);
  while (!events.empty()) {
    const Event event = events.top();
    events.pop();
    if (event.round == 0 && holds[event.node]) continue;
    if (event.round == 0) holds[event.node] = 1;
    if (event.round > 0) send(event.at);
    if (event.round < 5) events.push({event.at + 1, event.node, event.round + 1});
  }
  return sent;
}

}  // namespace

Sample run_student(const Work& work) {
  Sample sample;
  const double begin = cpu_seconds();
  for (std::uint32_t seed = 1; seed <= work.seeds; ++seed) sample.messages += simulate(work.nodes, seed);
  sample.cpu_s = cpu_seconds() - begin;
  sample.peak_bytes = peak_bytes();
  return sample;
}

}  // namespace hearsay::bench::sim
