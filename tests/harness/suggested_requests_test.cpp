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
  void all_log(ObservationPhase when, const std::string& line) {
    for (NodeId node = 0; node < kNodes; ++node)
      for (NodeId about = 0; about < kNodes; ++about)
        if (node != about && (when == ObservationPhase::before || about == kVictim))
          observed_.lines.push_back({node, when, fmt::format(fmt::runtime(line), about)});
  }

  Suggestions suggested() const {
    return suggestions_from(observed_, {[](std::string_view word) -> std::optional<NodeId> {
                              for (NodeId node = 0; node < kNodes; ++node)
                                if (word == fmt::format("n{}", node)) return node;
                              return {};
                            }});
  }

  ServerObservations observed_;
};

TEST_F(SuggestedRequests, FindMembersInLogfmt) {
  const std::string alive = "level=info msg=change peer=n{} status=alive";
  all_log(ObservationPhase::before, alive);
  all_log(ObservationPhase::down, "level=info msg=change peer=n{} status=dead");
  all_log(ObservationPhase::after, alive);
  const scenario::RequestSpec members = suggested().members.at(0).members;
  const std::string log =
      "level=info msg=change peer=n0 status=alive\nlevel=info msg=change peer=n1 status=dead";
  EXPECT_EQ(scenario::Pattern(members.match).all_in(log), Words{"n0"});
  EXPECT_EQ(scenario::Pattern(members.gone).all_in(log), Words{"n1"});
}

TEST_F(SuggestedRequests, FindAReadInTheLinesThatFollowAWrite) {
  observed_.writes.push_back(
      {{.form = scenario::RequestSpec::Form::send, .text = "v{version}"}, {"4711", "4712"}});
  for (NodeId node = 0; node < kNodes; ++node)
    for (const char* line : {"sent 12 bytes", "received v4711", "received v4712"})
      observed_.lines.push_back({node, ObservationPhase::written, line});
  const SuggestedVersions versions = suggested().versions.at(0);
  EXPECT_EQ(versions.write.text, "v{version}");
  EXPECT_EQ(versions.read.form, scenario::RequestSpec::Form::log);
  EXPECT_EQ(scenario::Pattern(versions.read.match).all_in("sent 12 bytes\nreceived v7"), Words{"7"});
}

TEST_F(SuggestedRequests, ShowTheLineOfADeathWhoseStateIsANumber) {
  all_log(ObservationPhase::before, "n{} has state 1");
  all_log(ObservationPhase::down, "n{} has state 3");
  all_log(ObservationPhase::after, "n{} has state 1");
  EXPECT_THAT(suggested().after_kill, ::testing::Contains("n2 has state 3"));
}

TEST_F(SuggestedRequests, ShowTheLineOfADeathFirstIfNoLineTellsAnIdentity) {
  for (NodeId node = 0; node < kNodes; ++node)
    for (NodeId turn = 0; turn < kNodes; ++turn)
      observed_.lines.push_back(
          {node, ObservationPhase::before, fmt::format("sees key{}x", (node + turn) % kNodes)});
  all_log(ObservationPhase::before, "sends a beat");
  all_log(ObservationPhase::down, "sends a beat");
  all_log(ObservationPhase::down, "misses key{}x");
  EXPECT_THAT(suggested().after_kill, ::testing::ElementsAre("misses key2x", "sends a beat"));
}

}  // namespace
}  // namespace hearsay::drafting
