// What `hearsay init` suggests for plain logs.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/drafting/suggestions.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

class SuggestedRequests : public ::testing::Test {
 protected:
  using Words = std::vector<std::string_view>;

  /// {} stands for the number of a node. Before the kill, all log the line of each other. Then the survivors
  /// log it of the victim.
  void all_log(When when, const std::string& line) {
    for (NodeId node = 0; node < kNodes; ++node)
      for (NodeId about = 0; about < kNodes; ++about)
        if (node != about && (when == When::before || about == kVictim))
          observed_.lines.push_back({node, when, fmt::format(fmt::runtime(line), about)});
  }

  Suggestions suggested() const {
    return suggestions_from(observed_, {[](std::string_view word) -> std::optional<NodeId> {
                              for (NodeId node = 0; node < kNodes; ++node)
                                if (word == fmt::format("n{}", node)) return node;
                              return {};
                            }});
  }

  Observed observed_;
};

TEST_F(SuggestedRequests, FindMembersInLogfmt) {
  const std::string alive = "level=info msg=change peer=n{} status=alive";
  all_log(When::before, alive);
  all_log(When::down, "level=info msg=change peer=n{} status=dead");
  all_log(When::after, alive);
  const scenario::Ask members = suggested().members.at(0).members;
  const std::string log =
      "level=info msg=change peer=n0 status=alive\nlevel=info msg=change peer=n1 status=dead";
  EXPECT_EQ(scenario::Pattern(members.match).all_in(log), Words{"n0"});
  EXPECT_EQ(scenario::Pattern(members.gone).all_in(log), Words{"n1"});
}

TEST_F(SuggestedRequests, FindAReadInTheLinesThatFollowAWrite) {
  observed_.writes.push_back({{.form = scenario::Ask::Form::send, .text = "v{version}"}, {"4711", "4712"}});
  for (NodeId node = 0; node < kNodes; ++node)
    for (const char* line : {"sent 12 bytes", "received v4711", "received v4712"})
      observed_.lines.push_back({node, When::written, line});
  const SuggestedVersions versions = suggested().versions.at(0);
  EXPECT_EQ(versions.write.text, "v{version}");
  EXPECT_EQ(versions.read.form, scenario::Ask::Form::log);
  EXPECT_EQ(scenario::Pattern(versions.read.match).all_in("sent 12 bytes\nreceived v7"), Words{"7"});
}

TEST_F(SuggestedRequests, ShowTheLineOfADeathWhoseStateIsANumber) {
  all_log(When::before, "n{} has state 1");
  all_log(When::down, "n{} has state 3");
  all_log(When::after, "n{} has state 1");
  EXPECT_THAT(suggested().after_kill, ::testing::Contains("n2 has state 3"));
}

TEST_F(SuggestedRequests, ShowTheLineOfADeathFirstIfNoLineTellsAnIdentity) {
  for (NodeId node = 0; node < kNodes; ++node)
    for (NodeId turn = 0; turn < kNodes; ++turn)
      observed_.lines.push_back({node, When::before, fmt::format("sees key{}x", (node + turn) % kNodes)});
  all_log(When::before, "sends a beat");
  all_log(When::down, "sends a beat");
  all_log(When::down, "misses key{}x");
  EXPECT_THAT(suggested().after_kill, ::testing::ElementsAre("misses key2x", "sends a beat"));
}

}  // namespace
}  // namespace hearsay::drafting
