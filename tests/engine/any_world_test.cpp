// The engine's account must balance for any scenario, with any clients, and however late the machine is.

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <utility>
#include <vector>

#include "gossip/engine/engine.hpp"
#include "tests/sim/any_scenario.hpp"
#include "tests/support/build.hpp"

namespace hearsay::engine {
namespace {

/// A live world without sockets. It loses messages, outside clients speak to its nodes, and somebody kills
/// nodes and changes faults. All of this follows from the number of the world.
class AnyWorld {
 public:
  explicit AnyWorld(std::uint64_t number)
      : scenario_(sim::any_protocol(number)),
        random_(number),
        engine_(scenario_, {.has_sockets = true}, observer_),
        most_late_(chance(2) ? 5 : 1 + engine_.end() / 50) {}

  /// Runs for some time, or to the end.
  void run() {
    constexpr int kSteps = 1'000;
    for (int step = 0; step < kSteps && !engine_.is_done() && clock_ <= engine_.end(); ++step) {
      catch_up();
      deliver();
      if (chance(10)) hear_client();
      if (chance(20)) kill_or_restart();
      if (chance(50)) engine_.publish_now(clock_);
      if (chance(50)) change_faults();
      clock_ += 1 + below(most_late_);
    }
    engine_.apply_events(clock_, {});
  }

  void expect_balanced() {
    EXPECT_EQ(engine_.commit_counter().messages().in_flight,
              under_way_.size() + engine_.count_queued_messages());
    const metrics::MessageCounts messages = engine_.finish(false).messages;
    EXPECT_EQ(messages.sent, messages.delivered + messages.dropped + messages.failed + messages.in_flight);
  }

 private:
  Tick below(Tick limit) { return static_cast<Tick>(random_() % static_cast<std::uint64_t>(limit)); }
  bool chance(Tick in) { return below(in) == 0; }
  NodeId any_node() { return static_cast<NodeId>(below(scenario_.cluster.nodes)); }

  /// A message that is cut never arrives: the account already counts it as dropped.
  void catch_up() {
    for (auto taken = engine_.take_due(clock_); !taken.empty(); taken = engine_.take_due(clock_)) {
      std::vector<Event> due(taken.begin(), taken.end());
      const auto messages = std::partition(due.begin(), due.end(), [](const Event& event) {
        return event.kind != Event::Kind::message || event.is_response;
      });
      for (auto message = messages; message != due.end(); ++message)
        if (!message->cut) under_way_.emplace_back(clock_ + 1 + below(most_late_), *message);
      due.erase(messages, due.end());
      engine_.apply_events(clock_, due);
    }
  }

  void deliver() {
    const auto arrived = std::partition(under_way_.begin(), under_way_.end(),
                                        [this](const auto& each) { return each.first > clock_; });
    std::vector<Event> messages;
    for (auto each = arrived; each != under_way_.end(); ++each) messages.push_back(each->second);
    under_way_.erase(arrived, under_way_.end());
    for (Event& message : messages) {
      message.cut = chance(20) || !engine_.nodes().is_up(message.node);
      message.has_waited = true;
      if (message.cut) {
        engine_.apply_events(clock_, {&message, 1});
        continue;
      }
      engine_.receive_request(clock_, message, body_of(message));
      if (const std::optional<Event> answer = engine_.reply().answer)
        engine_.receive_response(clock_, message, *answer, body_of(*answer));
    }
  }

  /// Some bodies arrive damaged, or with another version.
  std::optional<protocol::Payload> body_of(const Event& message) {
    if (message.is_corrupted || chance(30)) return std::nullopt;
    protocol::Payload body = engine_.payloads().read(message.content);
    if (engine_.commit_counter().count_opened() > 0 && chance(20))
      body.carries = Versions(static_cast<VersionIndex>(below(engine_.commit_counter().count_opened())));
    return body;
  }

  void hear_client() {
    const NodeId node = any_node();
    if (!engine_.nodes().is_up(node)) return;
    const Version number = 1 + below(20);
    std::optional<VersionIndex> version = engine_.commit_counter().find(number);
    if (!version) version = engine_.open_foreign(number, clock_);
    const Versions known(static_cast<VersionIndex>(below(engine_.commit_counter().count_opened())));
    engine_.receive_external(clock_, node,
                             {.carries = Versions(version.value()), .holds = known, .wants = known});
  }

  void kill_or_restart() {
    engine_.control(clock_, [&](faults::NodeControl& nodes) {
      const NodeId node = any_node();
      if (nodes.is_up(node))
        nodes.kill(node, chance(2));
      else
        nodes.restart(node);
    });
  }

  void change_faults() {
    std::vector<scenario::Fault> faults = scenario_.faults;
    std::shuffle(faults.begin(), faults.end(), random_);
    faults.resize(static_cast<std::size_t>(below(std::ssize(faults) + 1)));
    engine_.replace_faults(clock_, faults, clock_);
  }

  scenario::Scenario scenario_;
  std::mt19937_64 random_;
  Observer observer_;
  Engine engine_;
  Duration most_late_;
  Tick clock_ = 0;
  std::vector<std::pair<Tick, Event>> under_way_;  // when each arrives
};

TEST(AnyWorld, KeepsItsAccount) {
  constexpr std::uint64_t kWorlds = testing::kSlowBuild ? 50 : 500;
  for (std::uint64_t number = 0; number < kWorlds; ++number) {
    SCOPED_TRACE(number);
    AnyWorld world(number);
    ASSERT_NO_THROW(world.run());
    world.expect_balanced();
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace hearsay::engine
