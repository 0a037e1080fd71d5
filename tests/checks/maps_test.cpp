#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::HasSubstr;

class WrittenMap : public ::testing::Test {
 protected:
  static std::string kinds_in(const metrics::ProgramResult& found) {
    std::string kinds;
    for (const metrics::Finding& finding : violations_in(found)) kinds += finding.kind.name;
    return kinds;
  }

  /// Node 0 writes key 1, and all nodes serve that at 2 s.
  static VersionIndex spread(Written& run) {
    const VersionIndex first = run.write(kSecond, 0, 1);
    run.read_all(2 * kSecond, {first});
    return first;
  }

  Written run_{written_server("map")};
};

TEST_F(WrittenMap, AnOverwrittenValueIsNotLost) {
  spread(run_);
  const VersionIndex second = run_.write(5 * kSecond, 1, 1);
  EXPECT_EQ(run_.checks().settles(), kNever);
  run_.read_all(6 * kSecond, {second});
  EXPECT_EQ(run_.checks().settles(), 0);
  const metrics::ProgramResult found = run_.end();
  EXPECT_EQ(kinds_in(found), "");
  EXPECT_EQ(found.stats_of("diverged").value().sum, 0);
}

TEST_F(WrittenMap, ALapseThatACommandHasSeenMayBeAHalfWrittenFile) {
  using Form = scenario::RequestSpec::Form;
  for (const Form form : {Form::run, Form::http}) {
    Written run(written_server("map", [&](scenario::Server& server) { server.read.value().form = form; }));
    const VersionIndex first = spread(run);
    run.read(3 * kSecond, 1, {});
    run.read_all(4 * kSecond, {first});
    const std::string text = violations_in(run.end()).at(0).text;
    EXPECT_THAT(text, HasSubstr("served none from 3s to 4s"));
    EXPECT_EQ(text.contains("write a new file and rename it"), form == Form::run);
  }
}

TEST_F(WrittenMap, ADeletedKeyMustNotComeBack) {
  const VersionIndex first = spread(run_);
  run_.write(4 * kSecond, 1, 1, true);
  run_.read(5 * kSecond, 0, {});
  run_.read(5 * kSecond, 1, {});
  run_.read_all(9 * kSecond, {first});
  EXPECT_EQ(violations_in(run_.end()).at(0).text,
            "a deleted key comes back: at the end, key 1 has the value 1 on all nodes. Node 0 wrote the "
            "value 1 at 1s. Node 1 served it at 2s, and deleted the key at 4s. Node 2 kept the value 1, and "
            "node 1 served it again at 9s");
}

TEST_F(WrittenMap, AFaultExcusesNoReturnOfAValueThatHasSpreadAfterIt) {
  for (const bool is_later : {false, true}) {
    Written run(written_server("map"));
    run.add(history::OpenFaults{kSecond, {1}});
    if (is_later) run.add(history::OpenFaults{2 * kSecond, {}});
    const VersionIndex first = run.write(3 * kSecond, 0, 1);
    if (!is_later) run.add(history::OpenFaults{4 * kSecond, {}});
    run.read_all(5 * kSecond, {first});
    run.write(8 * kSecond, 1, 1, true);
    run.read_all(9 * kSecond, {});
    run.read(10 * kSecond, 2, {first});
    run.read_all(17 * kSecond, {});
    EXPECT_EQ(kinds_in(run.end()), is_later ? "value-comes-back" : "");
  }
}

TEST_F(WrittenMap, AWriteThatIsCloseOrUnansweredMayLose) {
  const VersionIndex first = spread(run_);
  run_.write(4 * kSecond - 1, 1, 1);
  run_.write(8 * kSecond, 2, 1, true, history::Operation::Result::failed);
  run_.read_all(9 * kSecond, {first});
  EXPECT_EQ(kinds_in(run_.end()), "");
}

TEST_F(WrittenMap, ADeletedValueMustNotReturnBesideANewOne) {
  const VersionIndex first = spread(run_);
  run_.write(5 * kSecond, 1, 1, true);
  run_.read_all(6 * kSecond, {});
  const VersionIndex third = run_.write(7 * kSecond, 2, 1);
  run_.read_all(9 * kSecond, {first, third});
  const metrics::ProgramResult found = run_.end();
  EXPECT_THAT(found.findings_of(kUndone).at(0).text,
              ::testing::HasSubstr("key 1 has the values 1 and 3 on all nodes"));
}

TEST_F(WrittenMap, TheValuesOfConcurrentWritesMayBothStay) {
  const VersionIndex first = spread(run_);
  const VersionIndex second = run_.write(3 * kSecond, 1, 1);
  run_.read_all(9 * kSecond, {second, first});
  EXPECT_EQ(kinds_in(run_.end()), "");
}

TEST_F(WrittenMap, WhatAnEarlierLifeServedDoesNotCount) {
  using What = history::NodeChange::Type;
  const VersionIndex first = spread(run_);
  for (const What what : {What::wiped, What::starts, What::ready})
    run_.add(history::NodeChange{3 * kSecond, 1, what});
  run_.write(8 * kSecond, 1, 1, true);
  run_.read_all(9 * kSecond, {first});
  EXPECT_EQ(kinds_in(run_.end()), "");
}

TEST_F(WrittenMap, ADeleteThatOnlyADeadMachineHadIsNotJudged) {
  const VersionIndex first = spread(run_);
  run_.write(8 * kSecond, 1, 1, true);
  run_.add(history::NodeChange{.at = 8 * kSecond,
                               .node = 1,
                               .what = history::NodeChange::Type::killed,
                               .stop_mode = history::NodeChange::StopMode::power_off});
  run_.read(9 * kSecond, 0, {first});
  run_.read(9 * kSecond, 2, {first});
  EXPECT_EQ(kinds_in(run_.end()), "");
}

TEST_F(WrittenMap, AKeyVanishesOnlyByADelete) {
  spread(run_);
  run_.write(3 * kSecond, 2, 2, true);
  run_.write(4 * kSecond, 1, 2);
  run_.read_all(9 * kSecond, {});
  const metrics::ProgramResult found = run_.end();
  EXPECT_EQ(kinds_in(found), "write-lost");
  EXPECT_THAT(violations_in(found).at(0).text, HasSubstr("no node serves key 1"));
}

TEST_F(WrittenMap, NodesMustChooseTheSameOfTwoWrites) {
  const VersionIndex one = run_.write(kSecond, 0, 1);
  const VersionIndex other = run_.write(kSecond, 1, 1);
  run_.read_all(9 * kSecond, {one});
  run_.read(9 * kSecond, 1, {other});
  EXPECT_EQ(violations_in(run_.end()).at(0).text,
            "for key 1 at the end, nodes 0 and 2 serve the value 1; node 1 serves the value 2. Before that, "
            "node 0 wrote the value 1 at 1s; node 1 wrote the value 2 at 1s");
}

TEST_F(WrittenMap, AWrongClockOnlyWarns) {
  scenario::Scenario scenario = written_server("map");
  scenario.faults.emplace_back().effect = scenario::Effect::steps;
  Written run(scenario);
  const VersionIndex first = spread(run);
  run.write(5 * kSecond, 1, 1);
  run.read_all(9 * kSecond, {first});
  const metrics::ProgramResult found = run.end();
  EXPECT_EQ(kinds_in(found), "");
  EXPECT_THAT(found.findings_of(kWarning).at(0).text,
              HasSubstr("made a clock wrong, an old value comes back"));
}

TEST(Agreement, NamesWhatDiffersAndForgetsDeadNodes) {
  for (const bool dies : {false, true}) {
    Written run(written_server("versions", [](scenario::Server& server) { server.agree.emplace(); }));
    run.add(history::AgreementReply{kSecond, 0, {"red", "blue"}});
    run.add(history::AgreementReply{kSecond, 1, {"red", "pink"}});
    run.add(history::AgreementReply{kSecond, 2, {"blue", "red"}});
    if (dies) run.add(history::NodeChange{kSecond, 1, history::NodeChange::Type::killed});
    const std::vector<metrics::Finding> found = run.end().findings_of("disagreements");
    ASSERT_EQ(found.size(), dies ? 0U : 1U);
    for (const metrics::Finding& finding : found)
      EXPECT_EQ(finding.text,
                "nodes do not agree at the end: node 1 lacks \"blue\"; only node 1 gives \"pink\"");
  }
}

}  // namespace
}  // namespace hearsay::checks
