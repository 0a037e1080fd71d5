// The timeline of servers tells only what their programs did.

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "runner/load.hpp"
#include "triage/failure_timeline.hpp"

namespace hearsay::triage {
namespace {

class PacketsInStories : public ::testing::Test {
 protected:
  using Kind = metrics::Event::Kind;

  /// The timeline of node 1, with these events.
  static std::vector<std::string> story_of(const std::vector<metrics::Event>& events) {
    FailureTimeline story;
    for (const metrics::Event& event : events) story.happened(event);
    return story.lines(
        runner::load_text("cluster.nodes = 2\nnodes = { command = 'it', port = 80 }", "it", {}), {.node = 1});
  }

  /// This packet resets a connection at 5 s.
  static metrics::Event reset(NodeId from, NodeId to) {
    return {.at = 5 * kSecond,
            .from = from,
            .to = to,
            .is_packet = true,
            .connection = {metrics::Connection::Type::resets, true, 80, kMinute}};
  }

  const metrics::Event death_ = {.at = kSecond, .kind = Kind::down, .to = 1};
};

TEST_F(PacketsInStories, ADeadNodeSendsNothingThoughItsMachineDoes) {
  metrics::Event packet = reset(1, 0);
  EXPECT_NE(story_of({death_, packet}), story_of({death_}));
  packet.is_of_machine = true;
  EXPECT_EQ(story_of({death_, packet}), story_of({death_}));
}

TEST_F(PacketsInStories, APacketToANodeThatIsNotReadyYetIsToldLikeAnyOther) {
  const metrics::Event packet = reset(0, 1);
  const metrics::Event ready = {.at = 30 * kSecond, .kind = Kind::up, .to = 1};
  const std::vector<std::string> alone = story_of({packet});
  const std::vector<std::string> all = story_of({death_, packet, ready});
  ASSERT_FALSE(alone.empty());
  EXPECT_FALSE(std::ranges::search(all, alone).empty());
}

}  // namespace
}  // namespace hearsay::triage
