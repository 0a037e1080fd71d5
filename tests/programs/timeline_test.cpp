// Programs commit by the same rules as models.

#include "programs/timeline.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "programs/learnings.hpp"
#include "run/finish.hpp"
#include "runner/load.hpp"
#include "sim/simulation.hpp"

namespace hearsay::programs {
namespace {

/// Tells what happens in a model as the history of a program whose nodes are read after each change.
class AsProgram final : public run::Observer, measure::EventSink {
 public:
  explicit AsProgram(const scenario::Scenario& scenario)
      : scenario_(scenario),
        network_(scenario, {}),
        ledger_(run::make_ledger(scenario)),
        held_(scenario.cluster.nodes),
        lives_(scenario.cluster.nodes) {
    history_.tell(timeline_);
    for (NodeId node = 0; node < history_.nodes(); ++node) start(node, 0);
    history_.add(history::PhaseChange{0, history::Phase::load});
  }

  measure::Outcome outcome(Tick end) {
    run::Observer nobody;
    EventLog unused(nullptr);
    return outcome_of(scenario_, timeline_.spread(), {network_, ledger_, nobody, unused}, end, false, {});
  }

 private:
  using Change = history::NodeChange;

  measure::EventSink* events() override { return this; }
  void reached(Tick) override {}

  void happened(const measure::Event& event) override {
    using Kind = measure::Event::Kind;
    if (event.kind == Kind::publish) write(event);
    if (event.kind == Kind::learn) held_[event.to].push_back(static_cast<Slot>(event.version - 1));
    if (event.kind == Kind::down) {
      const bool wipes = std::exchange(lives_[event.to], event.life) != event.life;
      if (wipes) held_[event.to].clear();
      history_.add(
          Change{event.at, event.to, wipes ? Change::What::wiped : Change::What::killed, kGoesOn, true});
    }
    if (event.kind == Kind::up) start(event.to, event.at);
    if (event.kind == Kind::up || event.kind == Kind::learn)
      history_.add(history::Sample{event.at, event.to, held_[event.to], true});
  }

  void write(const measure::Event& publish) {
    ledger_.open(publish.version, publish.at);
    history::Operation operation = {.function = history::Operation::Function::write,
                                    .node = 0,
                                    .version = publish.version,
                                    .invoked = publish.at};
    history_.add(operation);
    operation.completed = publish.at;
    operation.result = history::Operation::Result::ok;
    history_.add(operation);
  }

  void start(NodeId node, Tick at) {
    history_.add(Change{at, node, Change::What::starts});
    history_.add(Change{at, node, Change::What::ready});
  }

  const scenario::Scenario& scenario_;
  history::History history_{scenario_, true};
  Timeline timeline_{scenario_, history_};
  run::Network network_;
  measure::Ledger ledger_;
  std::vector<std::vector<Slot>> held_;
  std::vector<Life> lives_;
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
  std::set<measure::End> ends;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    scenario::Scenario scenario = model_with_kills(seed);
    if (seed % 2 == 0) scenario.publish.deadline = static_cast<Duration>(300 + seed * 5) * kMillisecond;
    AsProgram program(scenario);
    const measure::Outcome wanted = sim::run_event_by_event(scenario, program);
    const measure::Outcome got = program.outcome(wanted.duration);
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

}  // namespace
}  // namespace hearsay::programs
