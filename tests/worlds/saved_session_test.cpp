// Random sessions against the control server. The saved scenario of each must repeat what happened to nodes.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <future>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "http_nodes/control.hpp"
#include "http_nodes/loop.hpp"
#include "sim/simulation.hpp"
#include "tests/support/socket.hpp"

namespace hearsay::http_nodes {
namespace {

constexpr NodeId kSessionNodes = 6;

scenario::Registry known_in_session(bool is_endless) {
  scenario::Registry known;
  known.worlds = {"live", "sim"};
  known.endless = is_endless;
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  for (const protocol::Kind& kind : protocol::protocols()) known.protocols.push_back(kind.declaration);
  return known;
}

/// The states of nodes, by the events of a run.
class NodeTimeline final : public engine::Observer, private metrics::EventSink {
 public:
  metrics::EventSink* events() override { return this; }

  /// Returns a line for each instant until `end` after which some node was in another state.
  std::string text_until(Tick end) const {
    std::string text;
    std::string before = text_of({});
    for (const auto& [at, state] : states_)
      if (at <= end && std::exchange(before, state) != state) text += fmt::format("{}us:{}\n", at, state);
    return text;
  }

 private:
  struct State {
    bool is_down = false;
    bool is_paused = false;
    Incarnation wipes = 0;
  };
  using States = std::array<State, kSessionNodes>;

  static std::string text_of(const States& nodes) {
    std::string text;
    for (const State& node : nodes)
      text += fmt::format(" {}{}{}", node.is_down ? 'D' : '-', node.is_paused ? 'P' : '-', node.wipes);
    return text;
  }

  void happened(const metrics::Event& event) override {
    using Kind = metrics::Event::Kind;
    if (event.kind != Kind::down && event.kind != Kind::up && event.kind != Kind::change) return;
    State& node = nodes_.at(event.to);
    if (event.kind == Kind::change) {
      node.is_paused = event.type == metrics::kIsPaused;
    } else {
      node.is_down = event.kind == Kind::down;
      node.wipes = event.incarnation;
    }
    states_[event.at] = text_of(nodes_);
  }

  States nodes_;
  std::map<Tick, std::string> states_;
};

/// The control server of `up`, in front of a cluster whose clock the test moves.
class Session {
 public:
  explicit Session(const std::string& text)
      : scenario_(scenario::read_text(text, "up.toml", known_in_session(true))),
        engine_(scenario_, {.latency = engine::kUsualLatency, .min_latency = kMicrosecond}, timeline),
        control_(
            {.token = "secret", .known = known_in_session(true)}, scenario_, loop_, engine_, latencies_,
            [this] { return now; }, [this] { control_.log_step(); }) {}

  void wait(Duration span) {
    now += span;
    for (auto due = engine_.take_due(now); !due.empty(); due = engine_.take_due(now)) {
      engine_.apply_events(std::max(due.front().at, engine_.now()), due);
      control_.log_step();
    }
  }

  testing::Response ask(std::string_view method, const std::string& path, const std::string& body = "") {
    const std::string request = testing::request(method, path, body, "Authorization: Bearer secret\r\n");
    auto answer = std::async(std::launch::async, [&] { return testing::ask(control_.port(), request); });
    while (answer.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
      loop_.turn(50 * kMicrosecond);
    testing::Response response = answer.get();
    script += fmt::format("{}us: {} {} {} -> {}\n", now, method, path, body, response.status);
    return response;
  }

  Tick now = 0;
  NodeTimeline timeline;
  std::string script;

 private:
  scenario::Scenario scenario_;
  EventLoop loop_;
  engine::Engine engine_;
  metrics::CommitLatencies latencies_;
  ClusterControl control_;
};

/// Draws the requests of a user.
class RandomUser {
 public:
  explicit RandomUser(std::uint32_t seed) : random_(seed) {}

  std::uint64_t below(std::uint64_t bound) { return random_() % bound; }
  std::string any(const std::vector<std::string>& all) { return all[below(all.size())]; }

  /// Without `interferes`, the user only adds faults and publishes.
  void act(Session& session, bool interferes) {
    const std::string name = any({"a", "b", "c", "d"});
    const std::string node = std::to_string(below(kSessionNodes));
    switch (below(interferes ? 9 : 4)) {
      case 0:
        session.ask("POST", "/publish");
        break;
      case 1:
      case 2:
      case 3:
        session.ask("POST", "/faults", fault(name, session.now, interferes));
        break;
      case 4:
        session.ask("DELETE", "/faults/" + name);
        break;
      case 5:
        session.ask("PATCH", "/faults/" + name, fmt::format(R"({{"nodes": {}}})", nodes()));
        break;
      case 6:
        session.ask("POST", "/nodes/" + node + "/kill", any({"", R"({"state": "keep"})"}));
        break;
      default:
        session.ask("POST", "/nodes/" + node + any({"/restart", "/restart", "/pause", "/resume"}));
    }
  }

 private:
  std::string nodes() { return any({"2", R"("0..3")", R"({"count": 1})", R"({"share": "50%"})"}); }

  std::string fault(const std::string& name, Tick now, bool may_be_past) {
    const std::string keys = any(
        {R"("kind": "kill")", R"("kind": "kill", "state": "keep", "restart_after": "700ms")",
         R"("kind": "kill", "every": "1s", "restart_after": "100ms..1500ms")",
         R"("kind": "churn", "rate": "2/s")", R"("kind": "churn", "rate": "1/s", "for": "2s", "limit": 2)",
         R"("kind": "pause")", R"("kind": "pause", "for": "600ms", "every": "1s")",
         R"("kind": "skew", "factor": 2, "for": "1s", "every": "2s")"});
    const std::string at = any({"", "", fmt::format(R"(, "at": "{}us")", now + kSecond), R"(, "at": "1h")",
                                may_be_past ? R"(, "at": "1ms")" : ""});
    return fmt::format(R"({{"name": "{}", "nodes": {}, {}{}}})", name, nodes(), keys, at);
  }

  std::mt19937 random_;
};

TEST(SavedSession, TheOpeningsOfAFaultShareItsLimit) {
  Session session("cluster.nodes = 6\npublish.interval = '100ms'");
  session.ask(
      "POST", "/faults",
      R"({"name": "few", "kind": "drop", "probability": "100%", "limit": 3, "every": "500ms", "for": "200ms"})");
  session.wait(3 * kSecond);
  session.ask("DELETE", "/faults/few");
  const std::string saved = session.ask("GET", "/scenario").body;
  NodeTimeline repeated;
  EXPECT_EQ(
      sim::run(scenario::read_text(saved, "saved.toml", known_in_session(false)), repeated).messages.dropped,
      3U)
      << saved;
}

TEST(SavedSession, HasTheSameNodesDownAtTheSameTimes) {
  constexpr std::uint32_t kSessions = 50;
  std::uint32_t with_outages = 0;
  for (std::uint32_t seed = 1; seed <= kSessions; ++seed) {
    RandomUser user(seed);
    Session session(
        fmt::format("seed = {}\ncluster = {{ nodes = {}, start_port = 8000 }}\n"
                    "publish.interval = \"{}\"\n",
                    seed, kSessionNodes, user.any({"1s", "1h"})));
    const bool interferes = user.below(4) != 0;
    for (int step = 0; step < 16; ++step) {
      session.wait(static_cast<Duration>(1 + user.below(kSecond)));
      user.act(session, interferes);
    }
    session.wait(kMillisecond);
    const testing::Response saved = session.ask("GET", "/scenario");
    SCOPED_TRACE(fmt::format("seed {}\n{}\n{}", seed, session.script, saved.body));
    ASSERT_EQ(saved.status, 200);
    const scenario::Scenario again = scenario::read_text(saved.body, "saved.toml", known_in_session(false));
    EXPECT_EQ(again.cluster.start_port, 0) << "the session still has its ports";
    NodeTimeline repeated;
    sim::run(again, repeated);
    const std::string happened = session.timeline.text_until(session.now);
    ASSERT_EQ(repeated.text_until(session.now), happened);
    with_outages += happened.empty() ? 0 : 1;
  }
  EXPECT_GT(with_outages, kSessions * 9 / 10);
}

}  // namespace
}  // namespace hearsay::http_nodes
