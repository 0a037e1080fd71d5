// The story of servers tells only what their programs did.

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "questions/story.hpp"
#include "runner/load.hpp"

namespace hearsay::questions {
namespace {

class PacketsInStories : public ::testing::Test {
 protected:
  using Kind = measure::Event::Kind;

  /// The story of node 1, with these events.
  static std::vector<std::string> story_of(const std::vector<measure::Event>& events) {
    Story story;
    for (const measure::Event& event : events) story.happened(event);
    return story.lines(
        runner::load_text("cluster.nodes = 2\nnodes = { command = 'it', port = 80 }", "it", {}), {.node = 1});
  }

  /// This packet resets a connection at 5 s.
  static measure::Event reset(NodeId from, NodeId to) {
    return {.at = 5 * kSecond,
            .from = from,
            .to = to,
            .is_packet = true,
            .connection = {measure::Connection::What::resets, true, 80, kMinute}};
  }

  const measure::Event death_ = {.at = kSecond, .kind = Kind::down, .to = 1};
};

TEST_F(PacketsInStories, ADeadNodeSendsNothingThoughItsMachineDoes) {
  measure::Event packet = reset(1, 0);
  EXPECT_NE(story_of({death_, packet}), story_of({death_}));
  packet.is_of_machine = true;
  EXPECT_EQ(story_of({death_, packet}), story_of({death_}));
}

TEST_F(PacketsInStories, APacketToANodeThatIsNotReadyYetIsToldLikeAnyOther) {
  const measure::Event packet = reset(0, 1);
  const measure::Event ready = {.at = 30 * kSecond, .kind = Kind::up, .to = 1};
  const std::vector<std::string> alone = story_of({packet});
  const std::vector<std::string> all = story_of({death_, packet, ready});
  ASSERT_FALSE(alone.empty());
  EXPECT_FALSE(std::ranges::search(all, alone).empty());
}

}  // namespace
}  // namespace hearsay::questions
