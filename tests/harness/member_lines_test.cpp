#include "discovery/drafting/member_lines.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace hearsay::drafting {
namespace {

class MemberLines : public ::testing::Test {
 protected:
  /// {} stands for the other node. Before the kill all log the line, and then the survivors log it of the
  /// victim.
  void log(ObservationPhase when, const std::string& line) {
    for (NodeId node = 0; node < 3; ++node)
      for (NodeId about = 0; about < 3; ++about)
        if (node != about && (when == ObservationPhase::before || about == kVictim))
          lines_.push_back({node, when, "12:00:07.5 " + fmt::format(fmt::runtime(line), about)});
  }

  std::string patterns() const {
    const auto found =
        member_patterns_in(lines_, {[](std::string_view word) {
                             return word.size() >= 2 && word[0] == 'n' && word[1] >= '0' && word[1] <= '2'
                                        ? std::optional(NodeId(word[1] - '0'))
                                        : std::nullopt;
                           }});
    return found ? found->alive + " / " + found->gone : "none";
  }

  std::vector<NodeOutput> lines_;
};

TEST_F(MemberLines, TakeTheEventsAndNotTheAttempts) {
  for (const ObservationPhase when :
       {ObservationPhase::before, ObservationPhase::down, ObservationPhase::after})
    log(when, "ping to n{}");
  log(ObservationPhase::before, "member joined: n{}");
  log(ObservationPhase::down, "suspect n{} has failed");
  log(ObservationPhase::down, "member failed: n{}");
  log(ObservationPhase::after, "member joined: n{}");
  EXPECT_EQ(patterns(), R"(joined: (\S+) / failed: (\S+))");
}

TEST_F(MemberLines, AreFoundBehindAPrefixThatSeemsToNameANode) {
  log(ObservationPhase::before, "n1/n1/n1 up: n{}");
  log(ObservationPhase::down, "n1/n1/n1 down: n{}");
  EXPECT_EQ(patterns(), R"(up: (\S+) / down: (\S+))");
}

TEST_F(MemberLines, TakeNoErrorMessageForADeath) {
  for (const ObservationPhase when : {ObservationPhase::before, ObservationPhase::after})
    log(when, "member joined: n{}");
  log(ObservationPhase::down, "failed to send to n{} (connection refused)");
  EXPECT_EQ(patterns(), "none");
}

TEST_F(MemberLines, AddTheLineOfANodeThatComesBack) {
  log(ObservationPhase::before, "[new n{}]");
  log(ObservationPhase::down, "n{} is gone");
  log(ObservationPhase::after, "n{} is back");
  EXPECT_EQ(patterns(), R"(new (\w[\w.:-]*)|(\S+) is back / (\S+) is gone)");
}

TEST_F(MemberLines, TellTheLivesOfANodeApart) {
  log(ObservationPhase::before, "added n{} id=a1");
  log(ObservationPhase::down, "removed n{} id=a1");
  log(ObservationPhase::after, "added n{} id=b2");
  log(ObservationPhase::again, "added n{} id=c3");
  log(ObservationPhase::again, "removed n{} id=b2");
  EXPECT_EQ(patterns(), R"(added (\S+) id=(?P<life>\S+) / removed (\S+) id=(?P<life>\S+))");
}

TEST_F(MemberLines, NeverConfuseTwoLives) {
  log(ObservationPhase::before, "added n{}");
  log(ObservationPhase::down, "removed n{}");
  log(ObservationPhase::after, "added n{}");
  log(ObservationPhase::again, "added n{}");
  log(ObservationPhase::again, "removed n{}");
  EXPECT_EQ(patterns(), "none");
}

TEST_F(MemberLines, NeedALineForTheDeath) {
  log(ObservationPhase::before, "joined: n{}");
  log(ObservationPhase::before, "no answer from n{}");
  log(ObservationPhase::down, "no answer from n{}");
  EXPECT_EQ(patterns(), "none");
}

}  // namespace
}  // namespace hearsay::drafting
