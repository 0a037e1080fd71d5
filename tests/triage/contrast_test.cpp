// The lines in which a run that fails differs from one that passes.

#include "triage/contrast.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hearsay::triage {
namespace {

using metrics::RunLog;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// Two nodes print a banner as they start.
RunLog with_lines(const std::vector<RunLog::Line>& lines) {
  RunLog journal = {
      .lines = {{-kSecond, 0, "Ring starts with pid 7"}, {-kSecond, 1, "Ring starts with pid 8"}}};
  journal.lines.append_range(lines);
  return journal;
}

std::vector<std::string> differing(const RunLog& failing, const RunLog& passing) {
  std::vector<std::string> all;
  for (const LogEvent& each :
       Contrast(failing, 0, kNever).differences({"", std::make_shared<RunLog>(passing), kMinute}, 0))
    all.push_back(each.sign + each.text);
  return all;
}

TEST(Contrast, ShowsWhatOnlyOneRunHasInOrder) {
  EXPECT_THAT(differing(with_lines({{kSecond, 0, "pings peer"}, {3 * kSecond, 0, "gives the handshake up"}}),
                        with_lines({{kSecond, 0, "pings peer"}, {2 * kSecond, 0, "ends the handshake"}})),
              ElementsAre("-ends the handshake", "+gives the handshake up"));
}

TEST(Contrast, LeavesOutNumbersOtherNodesAndWhatEveryStartPrints) {
  EXPECT_THAT(differing(with_lines({{kSecond, 0, "sync took 12ms"},
                                    {kSecond, 1, "something else"},
                                    {2 * kSecond, 0, "Ring starts with pid 9"}}),
                        with_lines({{kSecond, 0, "sync took 80ms"}})),
              IsEmpty());
}

TEST(Contrast, TellsLinesApartByTheNodesThatTheyName) {
  EXPECT_THAT(differing(with_lines({{kSecond, 0, "suspects n1"}}), with_lines({{kSecond, 0, "suspects n2"}})),
              ElementsAre("+suspects n1", "-suspects n2"));
}

TEST(Contrast, TellsLinesApartByTheAddressesThatTheyName) {
  EXPECT_THAT(differing(with_lines({{kSecond, 0, "lost 10.0.0.2:80"}, {kSecond, 0, "met 10.0.0.3:4711"}}),
                        with_lines({{kSecond, 0, "lost 10.0.0.3:80"}, {kSecond, 0, "met 10.0.0.3:4712"}})),
              ElementsAre("+lost 10.0.0.2:80", "-lost 10.0.0.3:80"));
}

TEST(Contrast, KeepsTheOrderOfOneInstant) {
  EXPECT_THAT(differing(with_lines({{kSecond, 0, "silence"},
                                    {kSecond, 0, "marks it"},
                                    {kSecond, 0, "silence"},
                                    {kSecond, 0, "done"}}),
                        with_lines({})),
              ElementsAre("+silence", "+marks it", "+silence", "+done"));
}

TEST(Contrast, TheLastLinesIncludeARestartThatIsLongAgo) {
  RunLog journal = with_lines({{3 * kSecond, 0, "Ring starts with pid 9"}});
  journal.processes = {{0, -kSecond, -kSecond, 2 * kSecond}, {0, 3 * kSecond}};
  for (char letter = 'a'; letter <= 'z'; ++letter)
    journal.lines.push_back({kMinute, 0, fmt::format("step {}", letter)});
  std::vector<std::string> lines;
  for (const LogEvent& each : Contrast(journal, -kNever, kNever).last_lines(0)) lines.push_back(each.text);
  ASSERT_EQ(lines.size(), 22U);
  EXPECT_EQ(lines[0], "(the node starts again)");
  EXPECT_EQ(lines[1], "Ring starts with pid 9");
  EXPECT_EQ(lines.back(), "step z");
}

TEST(Contrast, FoldsALineThatRepeats) {
  std::vector<RunLog::Line> lines;
  for (int second = 1; second <= 50; ++second) lines.push_back({second * kSecond, 0, "tries again"});
  EXPECT_THAT(differing(with_lines(lines), with_lines({})),
              ElementsAre("+tries again", "+tries again", "+tries again  (and 47 more like this)"));
}

TEST(Contrast, ConnectionsDoNotBuryTheLog) {
  RunLog failing = with_lines({{50 * kSecond, 0, "forgets its peer"}});
  for (int peer = 1; peer <= 40; ++peer)
    failing.messages.push_back({.from = "n0",
                                .to = fmt::format("n{}", peer),
                                .sent = peer * kSecond,
                                .connection = {metrics::Connection::Type::resets, true, 80, kMinute}});
  const std::vector<std::string> lines = differing(failing, with_lines({}));
  ASSERT_EQ(lines.size(), 13U);
  EXPECT_EQ(lines.front(), "+(n0 resets its connection to n1, port 80)");
  EXPECT_EQ(lines.back(), "+forgets its peer");
}

}  // namespace
}  // namespace hearsay::triage
