// What nodes owe in a cluster that changes, on written histories.

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using history::NodeChange;

/// Clients write at node 0, and reads show all that a node has. Times are in seconds.
class Debts : public ::testing::Test {
 protected:
  static scenario::Scenario changing(bool is_durable) {
    scenario::Scenario scenario = written_scenario();
    scenario.faults.emplace_back().name = "change";
    scenario.faults[0].changes_cluster = true;
    scenario.programs.durable = is_durable;
    return scenario;
  }

  void write(Tick at, NodeId node = 0) {
    history::Operation write = {.function = history::Operation::Function::write,
                                .node = node,
                                .version = ++versions_,
                                .value = versions_,
                                .invoked = at * kSecond};
    run_->add(write);
    write.completed = write.invoked;
    write.result = history::Operation::Result::ok;
    run_->add(write);
  }

  void go_down(NodeId node, Tick at, NodeChange change) {
    change.node = node;
    change.at = at * kSecond;
    change.by = 1;
    run_->add(change);
  }

  void come_back(NodeId node, Tick at) {
    for (const auto what : {NodeChange::Type::starts, NodeChange::Type::ready})
      run_->add(NodeChange{at * kSecond, node, what});
  }

  /// The metrics that have findings, if the nodes show these versions in the end.
  std::set<std::string> found_with(const std::map<NodeId, std::vector<VersionIndex>>& shown) {
    for (const auto& [node, versions] : shown) run_->add(history::Sample{50 * kSecond, node, versions, true});
    std::set<std::string> figures;
    for (const metrics::Finding& finding : run_->end().findings)
      if (!finding.metric.empty() && finding.metric != kRefused) figures.insert(finding.metric);
    return figures;
  }

  /// Node 2 is down from 2 s to 4 s. Clients write before that, and three times afterwards.
  std::set<std::string> found_after(const NodeChange& end, const std::vector<VersionIndex>& at_node_2,
                                    bool is_durable = true) {
    run_ = std::make_unique<Written>(changing(is_durable));
    versions_ = 0;
    write(1);
    go_down(2, 2, end);
    come_back(2, 4);
    for (const Tick at : {5, 10, 20}) write(at);
    return found_with({{0, {0, 1, 2, 3}}, {1, {0, 1, 2, 3}}, {2, at_node_2}});
  }

  static NodeChange end(NodeChange::StopMode way, bool wipes = false) {
    return {.at = 0,
            .node = 0,
            .what = wipes ? NodeChange::Type::wiped : NodeChange::Type::killed,
            .stop_mode = way};
  }

  using Figures = std::set<std::string>;
  std::unique_ptr<Written> run_ = std::make_unique<Written>(changing(true));
  Version versions_ = 0;
};

TEST_F(Debts, APlainKillExcusesNothingEvenIfItWipes) {
  EXPECT_EQ(found_after(end(NodeChange::StopMode::kill, true), {1, 2, 3}), Figures{"missing"});
  EXPECT_EQ(found_after(end(NodeChange::StopMode::stop), {1, 2, 3}), Figures{"missing"});
}

TEST_F(Debts, AnEmptiedNodeOwesThePastOnceItHasRejoined) {
  const NodeChange emptied = end(NodeChange::StopMode::stop, true);
  EXPECT_EQ(found_after(emptied, {0, 1, 2, 3}), Figures());
  EXPECT_EQ(found_after(emptied, {2, 3}), (Figures{"behind", "missing"}));
  EXPECT_EQ(found_after(emptied, {}), (Figures{"behind", "outside"}));
  EXPECT_EQ(found_after(emptied, {2, 3}, false), Figures{"behind"});
}

TEST_F(Debts, AProgramThatIsNotDurableOwesWhatIsWrittenAfterwards) {
  const NodeChange killed = end(NodeChange::StopMode::kill);
  EXPECT_EQ(found_after(killed, {1, 2, 3}, false), Figures());
  EXPECT_EQ(found_after(killed, {2, 3}, false), Figures{"behind"})
      << "the others may need a moment to take it back";
  EXPECT_EQ(found_after(killed, {1, 3}, false), Figures{"missing"});
  EXPECT_EQ(found_after(killed, {}, false), Figures{"missing"});
}

TEST_F(Debts, AnEarlierWriteFailsOnlyIfTheSameNodeLacksItWithoutTheKill) {
  const auto figure_beside = [this](Version version, NodeId missing) {
    run_ = std::make_unique<Written>(changing(false));
    versions_ = 0;
    write(1);
    go_down(2, 2, end(NodeChange::StopMode::kill));
    run_->read(50 * kSecond, 0, {0});
    run_->read(50 * kSecond, 1, {});
    run_->conclude();
    const metrics::Finding control = {
        .version = version, .metric = "missing", .scope = {.sides = {{0}, {missing}}}};
    return run_->finish("", {control}).findings.at(0).metric;
  };
  EXPECT_EQ(figure_beside(1, 1), "missing");
  EXPECT_EQ(figure_beside(1, 2), "unrelayed");
  EXPECT_EQ(figure_beside(2, 1), "unrelayed");
}

TEST_F(Debts, ALossOfPowerExcusesOnlyWhatItTook) {
  for (const bool takes_data : {false, true}) {
    run_ = std::make_unique<Written>(changing(true));
    versions_ = 0;
    write(1, 2);
    NodeChange off = end(NodeChange::StopMode::power_off);
    off.lost = takes_data ? "a file" : "";
    go_down(2, 2, off);
    come_back(2, 4);
    EXPECT_EQ(found_with({{0, {}}, {1, {}}, {2, {}}}), Figures{takes_data ? "unsynced" : "gone"});
  }
}

TEST_F(Debts, AVersionThatOnlyDeadNodesHadIsNotJudged) {
  write(1, 2);
  go_down(2, 2, end(NodeChange::StopMode::power_off));
  EXPECT_EQ(found_with({{0, {}}, {1, {}}}), Figures());
}

TEST_F(Debts, AVersionThatASurvivorHasIsOwed) {
  write(1, 2);
  go_down(2, 2, end(NodeChange::StopMode::power_off));
  EXPECT_EQ(found_with({{0, {0}}, {1, {}}}), Figures{"missing"});
}

}  // namespace

}  // namespace hearsay::checks
