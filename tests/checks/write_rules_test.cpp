#include "history/write_rules.hpp"

#include <gtest/gtest.h>

#include <string_view>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::history {
namespace {

/// Node 2 goes down at 3 s, and is back at 4 s.
class WritesAndARestart : public ::testing::Test {
 protected:
  static scenario::Scenario server(bool is_durable) {
    scenario::Scenario scenario = checks::written_server();
    scenario.faults.emplace_back().name = "kill";
    scenario.programs.durable = is_durable;
    return scenario;
  }

  static void restart(checks::Written& run) {
    run.add(NodeChange{3 * kSecond, 2, NodeChange::Type::killed, 1});
    for (const auto what : {NodeChange::Type::starts, NodeChange::Type::ready})
      run.add(NodeChange{4 * kSecond, 2, what});
  }

  static void log(checks::Written& run, Tick at, const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) run.add(Sample{at, node, {0}, false});
  }

  /// The rule for the first write.
  static std::string_view rule_of(const checks::Written& run, NodeId node) {
    return rule_for({run.history().observed_versions(), run.history().lifecycles(), 0}, node).name;
  }
};

TEST_F(WritesAndARestart, ANodeThatStaysUpMustKeepWhatItShowed) {
  for (const bool has_shown : {true, false}) {
    checks::Written run(server(false));
    const VersionIndex first = run.write(kSecond, 0);
    if (has_shown) run.read(2 * kSecond, 1, {first});
    restart(run);
    run.read(9 * kSecond, 0, {first});
    for (const NodeId node : {1U, 2U}) run.read(9 * kSecond, node, {});
    EXPECT_EQ(rule_of(run, 1), has_shown ? "showed_it" : "may_need_a_relay");
    EXPECT_EQ(run.end().count_of(checks::kMissing), has_shown ? 1U : 0U);
  }
}

TEST_F(WritesAndARestart, ARestartedNodeMayForgetWhatItShowedBefore) {
  checks::Written run(server(false));
  const VersionIndex first = run.write(kSecond, 0);
  run.read_all(2 * kSecond, {first});
  restart(run);
  run.read(9 * kSecond, 2, {});
  EXPECT_EQ(rule_of(run, 2), "lost_its_memory");
  EXPECT_EQ(run.end().count_of(checks::kMissing), 0U);
}

TEST_F(WritesAndARestart, ALogMustShowAnOlderWriteAgain) {
  for (const bool shows_it : {true, false}) {
    checks::Written run(server(true));
    run.write(kSecond, 0);
    log(run, 2 * kSecond, {0, 1, 2});
    restart(run);
    if (shows_it) log(run, 5 * kSecond, {2});
    EXPECT_EQ(rule_of(run, 2), shows_it ? "member" : "cannot_be_seen");
    EXPECT_EQ(run.end().description_error.empty(), shows_it);
  }
}

/// The write comes after the restart, but before the node has its subscription again.
TEST_F(WritesAndARestart, OnlyANodeThatOwesThePastMustShowAWriteFromBeforeItWasFollowed) {
  for (const bool is_durable : {true, false}) {
    checks::Written run(server(is_durable));
    restart(run);
    run.write(5 * kSecond, 0);
    log(run, 5 * kSecond, {0, 1});
    run.add(Subscription{2, 6 * kSecond});
    EXPECT_EQ(rule_of(run, 2), is_durable ? "cannot_be_seen" : "not_followed_yet");
    const metrics::ProgramResult found = run.end();
    EXPECT_EQ(found.description_error.empty(), !is_durable);
    EXPECT_TRUE(found.findings_of(checks::kMissing).empty());
  }
}

}  // namespace
}  // namespace hearsay::history
