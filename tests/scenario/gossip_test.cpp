// [gossip]: protocols and presets, in the file and as settings.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "known.hpp"

namespace hearsay::scenario {
namespace {

Registry with_presets() {
  Registry more = known();
  more.protocols.push_back({.name = "ask",
                            .summary = "asks",
                            .parameters = {Parameter::count("fanout", "1", {1, kAllNodes}, "whom"),
                                           Parameter::duration("pause", "1s", {0}, "between")},
                            .worlds = "live"});
  more.presets = {{"quick", "ask", {{"fanout", "4"}, {"pause", "100ms"}}, "a program"},
                  {"slow", "ask", {{"pause", "5s"}}, "another"}};
  return more;
}

/// The protocol and parameters of [gossip] with 10 nodes: "ask, fanout 4, pause 100000".
std::string gossip(const std::string& lines, const std::vector<std::string>& settings = {}) {
  try {
    const GossipConfig read =
        read_text("cluster.nodes = 10\n[gossip]\n" + lines, "t.toml", with_presets(), settings).gossip;
    std::string text = read.protocol + ", fanout " + std::to_string(read.get<std::uint64_t>("fanout"));
    if (read.has("pause")) text += ", pause " + std::to_string(read.get<Duration>("pause"));
    return text;
  } catch (const InputError& error) {
    return error.what();
  }
}

TEST(Preset, SetsTheProtocolAndItsParameters) {
  EXPECT_EQ(gossip("like = 'quick'"), "ask, fanout 4, pause 100000");
  EXPECT_EQ(gossip("like = 'slow'"), "ask, fanout 1, pause 5000000");
}

TEST(Preset, GivesWayToWhatIsWrittenBesideIt) {
  EXPECT_EQ(gossip("like = 'quick'\nfanout = 2"), "ask, fanout 2, pause 100000");
  EXPECT_EQ(gossip("like = 'quick'", {"gossip.fanout=2"}), "ask, fanout 2, pause 100000");
}

TEST(Preset, IsRefusedWithWhatIsAllowed) {
  EXPECT_EQ(gossip("like = 'quik'"),
            "t.toml:3:8: \"like\" in [gossip] must be \"quick\" or \"slow\", not \"quik\"; did you mean "
            "\"quick\"?");
  EXPECT_EQ(gossip("like = 'quick'\nprotocol = 'push'"),
            "t.toml:4:12: \"protocol\" in [gossip] cannot be combined with \"like\": remove one of them");
  EXPECT_EQ(gossip("like = 'quick'\nrounds = 2"),
            "t.toml:4:1: unknown key \"rounds\" in [gossip]; known names: \"like\", \"protocol\", \"fanout\" "
            "and \"pause\"");
}

/// So that any scenario can be compared under other protocols and presets.
TEST(Gossip, OfTheFileCountsOnlyAsFarAsItFitsWhatASettingNames) {
  const std::string file = "protocol = 'push'\nfanout = 2\nrounds = 7";
  EXPECT_EQ(gossip(file, {"gossip.protocol=ask"}), "ask, fanout 2, pause 1000000");
  EXPECT_EQ(gossip(file, {"gossip.like=quick"}), "ask, fanout 4, pause 100000");
  EXPECT_EQ(gossip(file, {"gossip.fanout=3", "gossip.like=quick"}), "ask, fanout 3, pause 100000");
  EXPECT_EQ(gossip("like = 'quick'", {"gossip.protocol=push"}), "push, fanout 3");
  EXPECT_EQ(gossip(file, {"gossip.protocol=ask", "gossip.rounds=3"}).rfind("--set gossip.rounds=3: ", 0), 0U);
}

}  // namespace
}  // namespace hearsay::scenario
