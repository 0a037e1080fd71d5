// How a live world uses the engine: a clock that runs by itself, and a network that takes messages from
// socket to socket. Both are simulated here, so that the test needs no time and no ports.

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <utility>
#include <vector>

#include "gossip/engine/engine.hpp"
#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

/// Stands for the sockets. Messages arrive a little later, in any order.
class FakeNetwork {
 public:
  void send(const Event& message, Tick now) {
    under_way_.push_back({now + 1 + Tick(random_() % 400), message});
  }

  std::vector<Event> arrived(Tick now) {
    const auto first = std::partition(under_way_.begin(), under_way_.end(),
                                      [now](const auto& each) { return each.first > now; });
    std::vector<Event> messages;
    for (auto each = first; each != under_way_.end(); ++each) messages.push_back(each->second);
    under_way_.erase(first, under_way_.end());
    return messages;
  }

 private:
  std::vector<std::pair<Tick, Event>> under_way_;
  std::mt19937 random_{1};
};

/// A live world without its sockets. The engine hears of a message when it has really arrived, and of other
/// events when the clock has reached them. The machine reads the clock at least every `most_late`.
metrics::Outcome run_live(const scenario::Scenario& scenario, Observer& observer, Duration most_late = 300) {
  const WorldTraits live = {.has_sockets = true};
  Engine engine(scenario, live, observer);
  FakeNetwork network;
  std::mt19937 random(2);
  Tick clock = 0;
  for (; !engine.is_done() && clock <= engine.end(); clock += 1 + Tick(random()) % most_late) {
    for (std::span<Event> due = engine.take_due(clock); !due.empty(); due = engine.take_due(clock)) {
      const auto messages = std::partition(due.begin(), due.end(), [](const Event& event) {
        return event.kind != Event::Kind::message || event.is_response;
      });
      for (auto message = messages; message != due.end(); ++message) network.send(*message, clock);
      engine.apply_events(clock, {due.begin(), messages});
    }
    for (Event& message : network.arrived(clock)) {
      engine.apply_events(clock, {&message, 1});
    }
  }
  return engine.finish(false);
}

/// What nodes send and what faults drop does not depend on time, so in both worlds the same nodes learn the
/// same versions.
TEST(LiveWorld, AgreesWithTheSimulatedOne) {
  engine::Observer observer;
  scenario::Scenario scenario = testing::written(R"(
    cluster.nodes = 30
    [gossip]
    interval = "50ms"
    rounds = 2
    fanout = 2
    [publish]
    interval = "20ms"
    deadline = "5s"
    [network]
    latency = "1ms..5ms"
    [[fault]]
    name = "loss"
    kind = "drop"
    probability = "40%")");
  for (scenario.seed = 1; scenario.seed <= 20; ++scenario.seed) {
    const metrics::Outcome live = run_live(scenario, observer);
    const metrics::Outcome simulated = sim::run(scenario, observer);
    EXPECT_EQ(live.learned_digest, simulated.learned_digest);
    EXPECT_EQ(live.messages.sent, simulated.messages.sent);
    EXPECT_EQ(live.messages.dropped, simulated.messages.dropped);
    EXPECT_EQ(live.messages.in_flight, 0U);
  }
}

/// Protocols with answers run in a live world, too.
TEST(LiveWorld, RunsAntiEntropy) {
  Observer observer;
  const scenario::Scenario scenario = testing::written(R"(
    cluster.nodes = 20
    gossip = { protocol = "anti-entropy", interval = "50ms" }
    [[fault]]
    name = "loss"
    kind = "drop"
    probability = "40%")");
  const metrics::Outcome outcome = run_live(scenario, observer);
  EXPECT_EQ(metrics::summarize(outcome).committed, outcome.versions.size());
}

/// Counts what nodes send.
class SendCounter final : public Observer, private metrics::EventSink {
 public:
  int sent = 0;

 private:
  metrics::EventSink* events() override { return this; }
  void happened(const metrics::Event& event) override { sent += event.kind == metrics::Event::Kind::send; }
};

/// A machine that hung for 10 s has 500 rounds of each node to make up for. It does so in small steps, and
/// sockets have their turn in between. If it did all at once, a slow machine would hang longer each time.
TEST(LiveWorld, ANodeThatIsBehindDoesOneRoundAtATime) {
  SendCounter nodes;
  const scenario::Scenario scenario = testing::written(
      "cluster.nodes = 4\ngossip = { protocol = \"anti-entropy\", interval = \"20ms\", fanout = 1 }\n"
      "publish.interval = \"1h\"");
  Engine engine(scenario, {.has_sockets = true}, nodes);
  const Tick now = 10 * kSecond;
  for (std::span<Event> due = engine.take_due(now); !due.empty(); due = engine.take_due(now)) {
    const auto messages = std::partition(
        due.begin(), due.end(), [](const Event& event) { return event.kind != Event::Kind::message; });
    const int before = nodes.sent;
    engine.apply_events(now, {due.begin(), messages});
    EXPECT_LE(nodes.sent - before, 4);
  }
  EXPECT_EQ(nodes.sent, 4 * 500);
}

/// Counts how often windows of faults open and close.
class WindowCounter final : public Observer, private metrics::EventSink {
 public:
  int opened = 0;
  int closed = 0;

 private:
  metrics::EventSink* events() override { return this; }
  void happened(const metrics::Event& event) override {
    opened += event.kind == metrics::Event::Kind::open;
    closed += event.kind == metrics::Event::Kind::close;
  }
};

/// A machine that hangs for up to 100 ms finds that nodes should have gone down and come up several times.
TEST(LiveWorld, FaultsDoTheSameHoweverLateTheMachineIs) {
  const scenario::Scenario scenario = testing::written(R"(
    cluster.nodes = 10
    publish = { versions = 20, interval = "50ms" }
    [[fault]]
    name = "crash"
    kind = "kill"
    nodes = 3
    at = "100ms"
    every = "30ms"
    restart_after = "10ms"
    limit = 12
    [[fault]]
    name = "loss"
    kind = "drop"
    probability = "10%"
    at = "200ms"
    for = "300ms")");
  WindowCounter in_time;
  WindowCounter late;
  const metrics::Outcome simulated = sim::run(scenario, in_time);
  const metrics::Outcome live = run_live(scenario, late, 100 * kMillisecond);
  EXPECT_EQ(simulated.faults[0].eligible, 12U);
  EXPECT_EQ(live.faults[0].eligible, 12U);
  EXPECT_EQ(live.faults[0].times, simulated.faults[0].times);
  EXPECT_EQ(late.opened, in_time.opened);
  EXPECT_EQ(late.closed, in_time.closed);
  EXPECT_EQ(late.closed, 1) << "a kill lasts for an instant: it has no window that closes";
}

}  // namespace
}  // namespace hearsay::engine
