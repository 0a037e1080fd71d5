// Some protocols promise delivery: once all faults have healed, every version that a node still holds reaches
// all nodes.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "gossip/engine/engine.hpp"
#include "gossip/protocol/protocols.hpp"
#include "sim/simulation.hpp"
#include "tests/support/bad_faults.hpp"
#include "tests/support/build.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

constexpr Tick kHealed = 12 * kSecond;

/// Makes random scenarios. All faults are over at kHealed, except for losses and nodes that never come back.
class Trouble {
 public:
  explicit Trouble(std::uint64_t number) : random_(number), nodes_(between(2, 12)) {
    text_ = fmt::format(
        "seed = {}\ncluster.nodes = {}\nnetwork.latency = \"1ms..{}ms\"\n"
        "publish = {{ versions = {}, interval = \"{}ms\", deadline = \"300s\", fanout = {} }}\n",
        number, nodes_, between(1, 200), between(1, 15), between(0, 1'200), between(1, nodes_));
  }

  /// The scenario, with random choices for the parameters of the protocol.
  std::string with(const Declaration& protocol, std::uint64_t other_faults) {
    text_ += fmt::format("[gossip]\nprotocol = \"{}\"\n", protocol.name);
    const std::uint64_t fanout = between(1, std::min<std::uint64_t>(nodes_, 3));
    for (const Parameter& parameter : protocol.parameters) {
      if (parameter.name == "fanout") text_ += fmt::format("fanout = {}\n", fanout);
      if (parameter.type == ParameterType::choice)
        text_ += fmt::format("{} = \"{}\"\n", parameter.name,
                             parameter.choices[between(0, parameter.choices.size() - 1)]);
      if (parameter.name == "exchange") text_ += "exchange = \"1s\"\n";  // so that the run has time enough
      if (parameter.name == "buffer") text_ += "buffer = 2\n";           // so that few versions overflow it
    }
    add_loss();
    for (std::uint64_t cuts = between(0, 2); cuts > 0; --cuts) add_partition();
    for (std::uint64_t kills = between(0, 6); kills > 0; --kills) add_kill();
    for (; other_faults > 0; --other_faults) add_any();
    return text_;
  }

 private:
  std::uint64_t between(std::uint64_t least, std::uint64_t most) {
    return least + random_() % (most - least + 1);
  }

  /// Opens within the first 6 s.
  void begin(const std::string& kind) {
    text_ += fmt::format("[[fault]]\nname = \"{}\"\nkind = \"{}\"\nat = \"{}ms\"\n", ++faults_, kind,
                         between(0, 6'000));
  }

  void add_loss() {
    begin("drop");
    text_ += fmt::format("probability = \"{}%\"\n", between(0, 50));
  }

  void add_partition() {
    begin("partition");
    text_ += fmt::format("for = \"{}ms\"\nbetween = [{{ count = {} }}, \"*\"]\ndirection = \"{}\"\n",
                         between(1, 6'000), between(1, nodes_ - 1), between(0, 1) == 0 ? "both" : "one-way");
  }

  void add_kill() {
    begin("kill");
    text_ += fmt::format("nodes = {{ count = {} }}\nstate = \"{}\"\n", between(1, (nodes_ + 1) / 2),
                         between(0, 1) == 0 ? "keep" : "wipe");
    if (between(0, 4) != 0) text_ += fmt::format("restart_after = \"{}ms\"\n", between(0, 6'000));
  }

  void add_any() {
    std::vector<const scenario::FaultKind*> of_models;
    for (const faults::Kind& each : faults::kinds())
      if (each.known.declaration.worlds.starts_with("sim")) of_models.push_back(&each.known);
    const scenario::FaultKind& kind = *of_models[between(0, of_models.size() - 1)];
    begin(std::string(kind.declaration.name));
    for (const auto& [key, value] : testing::needed_lines().at(kind.declaration.name))
      text_ += key + " = " + value + "\n";
    if (kind.lasting) text_ += fmt::format("for = \"{}ms\"\n", between(1, 6'000));
  }

  std::mt19937_64 random_;
  std::uint64_t nodes_;
  std::string text_;
  int faults_ = 0;
};

/// A run that a test can inspect.
class Run {
 public:
  explicit Run(const std::string& toml)
      : scenario_(testing::written(toml)), engine_(scenario_, {.min_latency = kMicrosecond}, observer_) {}

  void go_on_until(Tick until) {
    for (auto due = engine_.take_due(until); !due.empty(); due = engine_.take_due(until))
      engine_.apply_events(due.front().at, due);
  }

  /// The versions that at least one node holds that is up.
  std::vector<VersionIndex> held() const {
    std::vector<VersionIndex> held;
    for (VersionIndex version = 0; version < engine_.commit_counter().count_opened(); ++version)
      if (holders(version) > 0) held.push_back(version);
    return held;
  }

  /// Whether all nodes that are up hold these versions.
  bool delivered(const std::vector<VersionIndex>& versions) const {
    return std::ranges::all_of(versions, [this](VersionIndex version) { return holders(version) == up(); });
  }

  bool published_all() const { return engine_.commit_counter().count_opened() == scenario_.publish.versions; }
  Tick end() const { return engine_.end(); }

 private:
  NodeId up() const {
    return count([](NodeId) { return true; });
  }
  NodeId holders(VersionIndex version) const {
    return count([&](NodeId node) { return engine_.commit_counter().holds(version, node); });
  }
  template <typename Counts>
  NodeId count(Counts counts) const {
    NodeId nodes = 0;
    for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
      nodes += engine_.nodes().is_up(node) && counts(node) ? 1 : 0;
    return nodes;
  }

  scenario::Scenario scenario_;
  Observer observer_;
  Engine engine_;
};

/// Whether all versions that nodes held when the faults had healed, or learned later, reached all nodes.
bool keeps_promise(const std::string& toml) {
  Run run(toml);
  run.go_on_until(kHealed);
  const std::vector<VersionIndex> held = run.held();
  for (Tick at = kHealed; at < run.end(); at += 2 * kSecond) {
    run.go_on_until(at);
    if (run.published_all() && run.delivered(held) && run.delivered(run.held())) return true;
  }
  return false;
}

/// Calls `test` with scenarios for every protocol that promises delivery.
template <typename Test>
void for_each_promise(std::uint64_t scenarios, std::uint64_t other_faults, Test test) {
  for (const protocol::Kind& kind : protocol::protocols())
    for (std::uint64_t number = 1; kind.delivers && number <= scenarios; ++number)
      test(Trouble(number).with(kind.declaration, other_faults));
}

TEST(DeliveryStatistics, IsCertainWhereItIsPromised) {
  for_each_promise(1'500, 0, [](const std::string& toml) { ASSERT_TRUE(keeps_promise(toml)) << toml; });
}

TEST(Delivery, IsCertainAfterFaultsOfAllKinds) {
  constexpr std::uint64_t kScenarios = testing::kSlowBuild ? 20 : 1'000;
  for_each_promise(kScenarios, 4, [](const std::string& toml) { ASSERT_TRUE(keeps_promise(toml)) << toml; });
}

/// No run ends while a version may still be delivered.
TEST(Delivery, OnlyAVersionThatNobodyHoldsIsLost) {
  for_each_promise(testing::kSlowBuild ? 20 : 1'000, 0, [](const std::string& toml) {
    scenario::Scenario scenario = testing::written(toml);
    scenario.cluster.commit = scenario::CommitRule::alive;
    Observer observer;
    for (const metrics::VersionRecord& version : sim::run(scenario, observer).versions)
      ASSERT_TRUE(version.end == metrics::VersionEnd::committed || version.holding == 0)
          << version.version << '\n'
          << toml;
  });
}

/// So these protocols must not promise delivery.
TEST(Delivery, FailsSometimesWhereItIsNotPromised) {
  for (const protocol::Kind& kind : protocol::protocols()) {
    if (kind.delivers) continue;
    std::uint64_t number = 1;
    while (number <= 1'000 && keeps_promise(Trouble(number).with(kind.declaration, 0))) ++number;
    EXPECT_LE(number, 1'000U) << kind.declaration.name;
  }
}

}  // namespace
}  // namespace hearsay::engine
