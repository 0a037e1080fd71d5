// Which line of a log heads a failure.

#include "checks/error_lines.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/secret_mask.hpp"
#include "checks/kinds.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

using LogEntries = std::vector<std::pair<NodeId, std::string>>;

/// Each second has one entry, which may have several lines.
Logged logged_of(const LogEntries& entries) {
  history::History history(written_scenario(), true);
  ErrorLines complaints(history);
  history.add(history::PhaseChange{0, history::Phase::load});
  for (Tick at = 0; const auto& [node, entry] : entries) {
    at += kSecond;
    for (const auto line : std::views::split(entry, '\n'))
      history.add(history::LogLine{at, node, std::string_view(line)});
  }
  return complaints.take(kMinute);
}

metrics::Finding lack_of_node_1() { return {.node = 1, .at = kMinute, .metric = std::string(kMissing)}; }

LoggedControl passing(const LogEntries& entries) { return {{.has_run = true}, logged_of(entries)}; }

LoggedControl failing(const LogEntries& entries) {
  return {{.has_run = true, .findings = {lack_of_node_1()}}, logged_of(entries)};
}

metrics::Finding quoted(const LogEntries& entries, const LoggedControl& control = {}) {
  std::vector findings = {lack_of_node_1()};
  add_quotes(written_scenario(), logged_of(entries), std::vector{&control}, findings);
  return findings.front();
}

TEST(Quotes, AMessageThatThePassingRunLacksNeedsNoWordOfTrouble) {
  const metrics::Finding finding = quoted(
      {{1, "ping 7 failed"}, {1, "index reset to 0"}, {1, "ping 8 failed"}}, passing({{1, "ping 1 failed"}}));
  EXPECT_THAT(finding.log, ElementsAre("index reset to 0"));
  EXPECT_THAT(finding.heading_of_log, HasSubstr("a passing run"));
}

TEST(Quotes, WhatANodeThatIsWellLogsTooSaysNothing) {
  EXPECT_THAT(quoted({{1, "probe of n3 failed"}, {2, "probe of n3 failed"}}, passing({})).log, IsEmpty());
}

TEST(Quotes, IfNoRunPasses_OnlyAnErrorThatEachFailingRunHasIsQuoted) {
  const LogEntries both = {{1, "I follow n0"}, {1, "cannot decode write 11"}};
  LogEntries with_fault = both;
  with_fault.emplace_back(1, "probe of n2 failed");
  EXPECT_THAT(quoted(with_fault, failing(both)).log, ElementsAre("cannot decode write 11"));
}

TEST(Quotes, AHeadingComesWithItsMessage) {
  EXPECT_THAT(
      quoted({{1, "=ERROR REPORT==== 1-Jan-2030::00:00:01 ===\n** Table gone\n\ntick"}, {0, "tick"}}).log,
      ElementsAre("=ERROR REPORT==== 1-Jan-2030::00:00:01 ===", "** Table gone"));
}

TEST(Quotes, AreOfTheNodeThatGetsNoNewWrites) {
  metrics::Finding finding = {.node = 0, .metric = std::string(kUndelivered)};
  finding.part_of.emplace(kMissing, 1);
  std::vector findings = {finding};
  const LoggedControl control = passing({});
  scenario::Scenario scenario = written_server();
  scenario.expectations = {scenario::expectation_that("undelivered == 0", {}, {}, metric_specs())};
  add_quotes(scenario, logged_of({{0, "n1 is back"}, {1, "era reset"}}), std::vector{&control}, findings);
  EXPECT_THAT(findings.front().log, ElementsAre("era reset"));
}

TEST(Quotes, HaveNoSecret) {
  register_secrets({"made-up-kq81"});
  EXPECT_THAT(quoted({{1, "invalid token made-up-kq81"}}).log, ElementsAre("invalid token ***"));
}

}  // namespace
}  // namespace hearsay::checks
