// Programs commit by the same rules as models.

#include "harness/timeline.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gossip/engine/finish.hpp"
#include "harness/deliveries.hpp"
#include "runner/load.hpp"
#include "sim/simulation.hpp"

namespace hearsay::harness {
namespace {

/// Tells what happens in a model as the history of a program whose nodes are read after each change.
class AsProgram final : public engine::Observer, metrics::EventSink {
 public:
  /// `writes` are the versions of an earlier run of a model with keys.
  explicit AsProgram(const scenario::Scenario& scenario, std::vector<metrics::VersionRecord> writes = {})
      : scenario_(scenario),
        writes_(std::move(writes)),
        network_(scenario, {}),
        ledger_(engine::make_commit_counter(scenario)),
        held_(scenario.cluster.nodes),
        lives_(scenario.cluster.nodes) {
    history_.add_observer(timeline_);
    for (NodeId node = 0; node < history_.nodes(); ++node) start(node, 0);
    history_.add(history::PhaseChange{0, history::Phase::load});
  }

  metrics::Outcome outcome(Tick end) {
    engine::Observer nobody;
    EventLog unused(nullptr);
    return outcome_of(scenario_, timeline_.spread({}), {network_, ledger_, nobody, unused}, end, false, {});
  }

 private:
  using Change = history::NodeChange;

  metrics::EventSink* events() override { return this; }

  void happened(const metrics::Event& event) override {
    using Kind = metrics::Event::Kind;
    if (event.kind == Kind::publish && writes_.empty()) write(event);
    if (event.kind == Kind::learn && !writes_.empty() && event.version > ledger_.count_opened())
      write(event);  // the writer learns it first
    if (event.kind == Kind::learn) held_[event.to].push_back(static_cast<VersionIndex>(event.version - 1));
    if (event.kind == Kind::down) {
      const bool wipes = std::exchange(lives_[event.to], event.incarnation) != event.incarnation;
      if (wipes) held_[event.to].clear();
      history_.add(
          Change{event.at, event.to, wipes ? Change::Type::wiped : Change::Type::killed, kNoFault, true});
    }
    if (event.kind == Kind::up) start(event.to, event.at);
    if (event.kind == Kind::up || event.kind == Kind::learn)
      history_.add(history::Sample{event.at, event.to, served_by(event.to), true});
  }

  std::vector<VersionIndex> served_by(NodeId node) const {
    std::vector<VersionIndex> served = held_[node];
    std::erase_if(served, [&](VersionIndex slot) {
      return deletes(slot) || (!writes_.empty() && std::ranges::any_of(held_[node], [&](VersionIndex other) {
               return key_of(other) == key_of(slot) &&
                      writes_[slot].write->stamp < writes_[other].write->stamp;
             }));
    });
    return served;
  }

  bool deletes(VersionIndex slot) const {
    return !writes_.empty() && !writes_[slot].write->entries.at(0).value;
  }

  std::uint32_t key_of(VersionIndex slot) const {
    return writes_.empty() ? 0 : static_cast<std::uint32_t>(writes_[slot].write->entries.at(0).key.back());
  }

  void write(const metrics::Event& publish) {
    ledger_.open(publish.version, publish.at);
    history::Operation operation = {.function = history::Operation::Function::write,
                                    .node = writes_.empty() ? 0 : publish.to,
                                    .version = publish.version,
                                    .invoked = publish.at,
                                    .key = key_of(static_cast<VersionIndex>(publish.version - 1))};
    operation.deletes = deletes(static_cast<VersionIndex>(publish.version - 1));
    history_.add(operation);
    operation.completed = publish.at;
    operation.result = history::Operation::Result::ok;
    history_.add(operation);
  }

  void start(NodeId node, Tick at) {
    history_.add(Change{at, node, Change::Type::starts});
    history_.add(Change{at, node, Change::Type::ready});
  }

  const scenario::Scenario& scenario_;
  std::vector<metrics::VersionRecord> writes_;
  history::History history_{scenario_, true};
  Timeline timeline_{scenario_, history_};
  engine::Network network_;
  metrics::CommitCounter ledger_;
  std::vector<std::vector<VersionIndex>> held_;
  std::vector<Incarnation> lives_;
};

scenario::Scenario model_with_kills(std::uint64_t seed) {
  std::minstd_rand random(seed);
  const auto up_to = [&](unsigned most) { return 1 + random() % most; };
  const auto nodes = 2 + up_to(4);
  std::string text = fmt::format(
      "seed = {}\ncluster = {{ nodes = {}, commit = '{}' }}\ngossip = {{ protocol = 'anti-entropy', interval "
      "= '200ms' }}\n",
      seed, nodes, up_to(2) == 1 ? "all" : "alive");
  text += fmt::format("publish = {{ versions = {}, interval = '300ms', deadline = '20s' }}\n", up_to(8));
  text +=
      "expect = [{ after_heal = '1m' }]\n[[fault]]\nname = 'loss'\nkind = 'drop'\nprobability = 0.4\nfor = "
      "'1500ms'\n";
  for (auto kill = up_to(3); kill > 0; --kill) {
    text += fmt::format("[[fault]]\nname = 'kill {}'\nkind = 'kill'\nnodes = {}\nat = '{}ms'\n", kill,
                        up_to(static_cast<unsigned>(nodes - 1)), up_to(2'500));
    if (up_to(4) > 1)
      text +=
          fmt::format("restart_after = '{}ms'\nstate = '{}'\n", up_to(900), up_to(2) == 1 ? "keep" : "wipe");
  }
  return runner::load_text(text, "model.toml", {});
}

TEST(Timeline, GivesTheCommitsCoverageAndRecoveryOfAModel) {
  std::set<metrics::VersionEnd> ends;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    scenario::Scenario scenario = model_with_kills(seed);
    if (seed % 2 == 0) scenario.publish.deadline = static_cast<Duration>(300 + seed * 5) * kMillisecond;
    AsProgram program(scenario);
    const metrics::Outcome wanted = sim::run_event_by_event(scenario, program);
    const metrics::Outcome got = program.outcome(wanted.duration);
    ASSERT_EQ(got.versions.size(), wanted.versions.size()) << seed;
    for (std::size_t i = 0; i < wanted.versions.size(); ++i) {
      EXPECT_EQ(got.versions[i].committed, wanted.versions[i].committed) << seed;
      EXPECT_EQ(got.versions[i].coverage, wanted.versions[i].coverage) << seed;
      ends.insert(got.versions[i].end);
    }
    EXPECT_EQ(got.recovery.value().longest, wanted.recovery.value().longest) << seed;
    EXPECT_EQ(got.recovery.value().unhealed, wanted.recovery.value().unhealed) << seed;
  }
  EXPECT_EQ(ends.size(), 2U) << "some versions commit, and some are lost";
}

TEST(Timeline, GivesTheCommitsAndTheStalenessOfAModelWithKeys) {
  std::uint64_t overtaken = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const scenario::Scenario model = runner::load_text(
        fmt::format(
            "seed = {}\ncluster.nodes = 5\ngossip = {{ protocol = 'anti-entropy', interval = '200ms' }}\n"
            "publish = {{ versions = 12, interval = '130ms', entries = 1, keys = 3 }}\n"
            "fault = [{{ name = 'loss', kind = 'drop', probability = 0.4 }}]\n",
            seed),
        "model.toml", {});
    engine::Observer nobody;
    scenario::Scenario map = model;
    map.programs.workload = scenario::kWorkloadOfMaps;
    AsProgram program(map, sim::run_event_by_event(model, nobody).versions);
    const metrics::Outcome wanted = sim::run_event_by_event(model, program);
    const metrics::Outcome got = program.outcome(wanted.duration);
    std::set<std::string> deleted;
    for (const metrics::VersionRecord& version : wanted.versions)
      if (const Entry& entry = version.write->entries.at(0); !entry.value) deleted.insert(entry.key);
    for (std::size_t i = 0; i < wanted.versions.size(); ++i)
      if (deleted.contains(wanted.versions[i].write->entries.at(0).key))  // no read shows that a delete has
                                                                          // reached an absent key
        EXPECT_LE(got.versions.at(i).committed, wanted.versions[i].committed) << seed;
      else
        EXPECT_EQ(got.versions.at(i).committed, wanted.versions[i].committed) << seed;
    EXPECT_EQ(got.served.value().staleness.p50, wanted.served.value().staleness.p50) << seed;
    EXPECT_EQ(got.served.value().staleness.max, wanted.served.value().staleness.max) << seed;
    overtaken += metrics::summarize(wanted).overtaken;
  }
  EXPECT_GT(overtaken, 100U);
}

}  // namespace
}  // namespace hearsay::harness
