#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using What = history::NodeChange::Type;
using Served = std::vector<VersionIndex>;

/// Node 2 takes a version, which all serve. It is then killed, and perhaps started again. Nothing for
/// `of_owner`: it stays down.
metrics::ProgramResult after_a_kill(const Served& of_others, const std::optional<Served>& of_owner,
                                    bool is_owned = true) {
  scenario::Scenario scenario = written_server();
  scenario.programs.owned = is_owned;
  scenario.programs.durable = !is_owned;
  Written run(scenario);
  run.read_all(2 * kSecond, {run.write(kSecond, 2)});
  run.add(history::NodeChange{3 * kSecond, 2, What::killed, kNoFault, true});
  if (of_owner) {
    for (const What what : {What::starts, What::ready}) run.add(history::NodeChange{4 * kSecond, 2, what});
    run.read(50 * kSecond, 2, *of_owner);
  }
  for (const NodeId node : {0U, 1U}) run.read(50 * kSecond, node, of_others);
  return run.end();
}

std::vector<std::string> signatures(const metrics::ProgramResult& found) {
  std::vector<std::string> all;
  for (const metrics::Finding& mistake : violations_in(found)) all.push_back(stem_of(mistake));
  return all;
}

TEST(Owners, TheVersionsOfADeadOwnerMustGo) {
  const metrics::ProgramResult dropped = after_a_kill({}, {});
  EXPECT_THAT(signatures(dropped), IsEmpty());
  EXPECT_EQ(dropped.stats_of("gone").value().sum, 0);
  EXPECT_THAT(signatures(after_a_kill({0}, {})), ElementsAre("orphan: of a dead owner"));
}

TEST(Owners, AfterARestartAllServeWhatTheOwnerServes) {
  EXPECT_THAT(signatures(after_a_kill({}, Served{})), IsEmpty());
  EXPECT_THAT(signatures(after_a_kill({0}, Served{0})), IsEmpty());
  EXPECT_THAT(signatures(after_a_kill({0}, Served{})), ElementsAre("orphan: of an earlier life"));
  EXPECT_THAT(signatures(after_a_kill({}, Served{0})), ElementsAre(HasSubstr("lost-version")));
}

TEST(Owners, OneThatStaysUpMustKeepItsVersions) {
  scenario::Scenario scenario = written_server();
  scenario.programs.owned = true;
  Written run(scenario);
  run.read_all(2 * kSecond, {run.write(kSecond, 2)});
  run.read_all(50 * kSecond, {});
  EXPECT_EQ(run.end().stats_of("gone").value().sum, 1);
}

TEST(Owners, ALossThatLooksLikeItAdvisesTheKey) {
  EXPECT_THAT(violations_in(after_a_kill({}, {}, false)).at(0).text, HasSubstr("owned = true"));
}

}  // namespace
}  // namespace hearsay::checks
