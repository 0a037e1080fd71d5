// How a live world uses the engine: a clock that runs by itself, and a network that takes messages from
// socket to socket. Both are simulated here, so that the test needs no time and no ports.

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <utility>
#include <vector>

#include "engine/engine.hpp"
#include "models/sim/simulation.hpp"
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
measure::Outcome run_live(const scenario::Scenario& scenario, Observer& observer, Duration most_late = 300) {
  measure::LagMeter lag;
  const World live = {.has_sockets = true, .lag = &lag};
  Engine engine(scenario, live, observer);
  FakeNetwork network;
  std::mt19937 random(2);
  Tick clock = 0;
  for (; !engine.done() && clock <= engine.end(); clock += 1 + Tick(random()) % most_late) {
    for (std::span<Event> due = engine.take(clock); !due.empty(); due = engine.take(clock)) {
      const auto messages = std::partition(due.begin(), due.end(), [](const Event& event) {
        return event.kind != Event::Kind::message || event.is_answer;
      });
      for (const Event& event : due) lag.add(clock - event.at);
      for (auto message = messages; message != due.end(); ++message) network.send(*message, clock);
      engine.apply_events(clock, {due.begin(), messages});
    }
    for (Event& message : network.arrived(clock)) {
      lag.add(clock - message.at);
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
    const measure::Outcome live = run_live(scenario, observer);
    const measure::Outcome simulated = sim::run(scenario, observer);
    EXPECT_EQ(live.learned_digest, simulated.learned_digest);
    EXPECT_EQ(live.messages.sent, simulated.messages.sent);
    EXPECT_EQ(live.messages.dropped, simulated.messages.dropped);
    EXPECT_EQ(live.messages.in_flight, 0U);
  }
}

// On this machine everything is late by up to 200 ms, and many versions miss their deadline only for this
// reason.
TEST(LiveWorld, AVersionThatOnlyTheMachineMadeLateMayHaveBeenInTime) {
  engine::Observer observer;
  scenario::Scenario scenario = testing::written(R"(
    cluster.nodes = 30
    gossip = { interval = "100ms", fanout = 2 }
    publish = { interval = "100ms", deadline = "700ms", versions = 20 })");
  int late = 0;
  for (scenario.seed = 1; scenario.seed <= 10; ++scenario.seed) {
    const measure::Outcome live = run_live(scenario, observer, 200 * kMillisecond);
    const measure::Outcome simulated = sim::run(scenario, observer);
    for (std::size_t i = 0; i < live.versions.size(); ++i) {
      const measure::VersionRecord& version = live.versions[i];
      if (simulated.versions[i].end != measure::End::committed) continue;
      late += version.end == measure::End::lost ? 1 : 0;
      EXPECT_LE(version.earliest, simulated.versions[i].committed);
    }
  }
  EXPECT_GT(late, 20);
}

// Version 5 is due just before the fault begins to drop all messages. On a punctual machine, it would have
// committed. The results of earlier and later versions are sure.
TEST(LiveWorld, WhatAFaultTookJustAfterItBeganIsUnsure) {
  Observer observer;
  const measure::Outcome outcome = run_live(testing::written(R"(
    cluster.nodes = 10
    gossip = { interval = "100ms", rounds = 3 }
    publish = { interval = "1s", deadline = "10s", versions = 10, retry = false }
    [[fault]]
    name = "silence"
    kind = "drop"
    probability = 1
    at = "5001ms")"),
                                            observer, 50 * kMillisecond);
  for (std::size_t i = 0; i < outcome.versions.size(); ++i) {
    EXPECT_EQ(outcome.versions[i].unsure, i == 4) << i;
    EXPECT_EQ(outcome.versions[i].end == measure::End::lost, i >= 4) << i;
  }
}

// Node 3 comes up while versions are on their way. It may have learned one only because the machine was late.
// If further rounds follow, it would have learned the version anyway.
TEST(LiveWorld, AVersionThatANodeIsToldAgainIsSure) {
  Observer observer;
  const auto unsure = [&](const std::string& gossip) {
    std::uint64_t count = 0;
    for (const measure::VersionRecord& version : run_live(testing::written(R"(
             cluster.nodes = 10
             publish = { interval = "100ms", deadline = "10s", versions = 20 }
             [[fault]]
             name = "crash"
             kind = "kill"
             nodes = 3
             at = "500ms"
             restart_after = "500ms"
             [gossip]
             interval = "100ms"
             )" + gossip),
                                                          observer, 50 * kMillisecond)
                                                     .versions)
      count += version.end == measure::End::committed && version.latest == kNever ? 1 : 0;
    return count;
  };
  EXPECT_GT(unsure("rounds = 1"), 0U);
  EXPECT_EQ(unsure("rounds = 10"), 0U);
  // A node that compares what it holds with others would get what it lacks.
  EXPECT_EQ(unsure("protocol = 'anti-entropy'"), 0U);
}

// On a punctual machine, the fault drops all that is published in its 200 ms: 3 messages for each of 20
// versions. A machine that hangs sends some of them too late, or all.
TEST(LiveWorld, WhatAFaultWouldHaveTakenOnTimeIsInDoubt) {
  Observer observer;
  const scenario::Scenario scenario = testing::written(R"(
    cluster.nodes = 10
    gossip = { fanout = 3, rounds = 0 }
    publish = { versions = 100, interval = "10ms", retry = false }
    [[fault]]
    name = "silence"
    kind = "drop"
    probability = 1
    at = "300ms"
    for = "200ms")");
  for (const Duration hang : {1, 20, 100, 500}) {
    const measure::Outcome outcome = run_live(scenario, observer, hang * kMillisecond);
    const std::uint64_t hit = outcome.faults[0].hit;
    EXPECT_LE(hit - outcome.near_windows.hit, 60U) << hang;
    EXPECT_GE(hit + outcome.near_windows.sent, 60U) << hang;
    EXPECT_GE(hit - outcome.near_windows.hit, hang < 100 ? 40U : 0U) << "most are sure";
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
  const measure::Outcome outcome = run_live(scenario, observer);
  EXPECT_EQ(measure::summarize(outcome).committed, outcome.versions.size());
}

/// Counts what nodes send.
class SendCounter final : public Observer, private measure::EventSink {
 public:
  int sent = 0;

 private:
  measure::EventSink* events() override { return this; }
  void happened(const measure::Event& event) override { sent += event.kind == measure::Event::Kind::send; }
  void reached(Tick) override {}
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
  for (std::span<Event> due = engine.take(now); !due.empty(); due = engine.take(now)) {
    const auto messages = std::partition(
        due.begin(), due.end(), [](const Event& event) { return event.kind != Event::Kind::message; });
    const int before = nodes.sent;
    engine.apply_events(now, {due.begin(), messages});
    EXPECT_LE(nodes.sent - before, 4);
  }
  EXPECT_EQ(nodes.sent, 4 * 500);
}

/// Counts how often windows of faults open and close.
class WindowCounter final : public Observer, private measure::EventSink {
 public:
  int opened = 0;
  int closed = 0;

 private:
  measure::EventSink* events() override { return this; }
  void happened(const measure::Event& event) override {
    opened += event.kind == measure::Event::Kind::open;
    closed += event.kind == measure::Event::Kind::close;
  }
  void reached(Tick) override {}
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
  const measure::Outcome simulated = sim::run(scenario, in_time);
  const measure::Outcome live = run_live(scenario, late, 100 * kMillisecond);
  EXPECT_EQ(simulated.faults[0].eligible, 12U);
  EXPECT_EQ(live.faults[0].eligible, 12U);
  EXPECT_EQ(live.faults[0].times, simulated.faults[0].times);
  EXPECT_EQ(late.opened, in_time.opened);
  EXPECT_EQ(late.closed, in_time.closed);
  EXPECT_EQ(late.closed, 1) << "a kill lasts for an instant: it has no window that closes";
}

}  // namespace
}  // namespace hearsay::engine
