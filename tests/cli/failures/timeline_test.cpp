// The timeline of a failure, and the logs that belong to it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "runner/load.hpp"
#include "tests/cli/process.hpp"
#include "triage/failure_timeline.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// A client writes version 1 at node 0. Then come the messages of a test.
class StoryOfAFailure : public ::testing::Test {
 protected:
  StoryOfAFailure() {
    story_.happened({.at = 0, .kind = metrics::Event::Kind::learn, .version = 1, .from = kInitiator});
  }

  void send(int second, NodeId from, NodeId to, Version version, bool is_dropped) {
    story_.happened({.at = second * kSecond,
                     .version = version,
                     .from = from,
                     .to = to,
                     .fault = is_dropped ? FaultId{1} : kNoFault,
                     .type = "tell"});
  }

  /// The timeline of node 9, which lacks version 1, in one line. It must fit the screen.
  std::string story() const {
    const scenario::Scenario scenario = runner::load_text(R"(
cluster.nodes = 25
nodes.command = "./node"
fault = [{ name = "cut", kind = "drop", probability = 0.5 }])",
                                                          "it", {});
    const std::vector<std::string> lines = story_.lines(scenario, {.version = 1, .node = 9});
    EXPECT_LE(lines.size(), triage::FailureTimeline::kMaxLines);
    std::string text;
    for (const std::string& line : lines) {
      EXPECT_LE(line.size(), triage::FailureTimeline::kWidth) << line;
      text += line.substr(line.find_first_not_of(' ')) + ' ';
    }
    return text;
  }

  triage::FailureTimeline story_;
};

TEST_F(StoryOfAFailure, KeepsTheDroppedMessagesToTheNodeAmongThousandsOfOthers) {
  for (int second = 1; second <= 100; ++second) {
    for (NodeId to = 1; to < 25; ++to)
      if (to != 9) send(second, 0, to, 1, to % 2 == 0);
    if (second >= 50 && second < 56) send(second, 3, 9, 1, true);
  }
  EXPECT_THAT(story(), HasSubstr("node 0 gets write 1 from a client"));
  EXPECT_THAT(story(), HasSubstr("50s  node 3 sends \"tell\" with write 1 to node 9: the network drops it, 6 "
                                 "times until 55s"));
}

TEST_F(StoryOfAFailure, TellsWhatANewNodeLearnsAtOnceAndNotThatItKnowsNobody) {
  using Kind = metrics::Event::Kind;
  const auto believe = [this](Tick at, Kind kind, const std::vector<NodeId>& others) {
    for (const NodeId about : others) story_.happened({.at = at, .kind = kind, .from = 9, .to = about});
  };
  story_.happened({.at = kSecond, .kind = Kind::up, .to = 9});
  believe(kSecond, Kind::sees_dead, {1, 2, 3});
  believe(2 * kSecond, Kind::sees_alive, {1, 2, 3});
  believe(3 * kSecond, Kind::sees_dead, {2});
  EXPECT_THAT(
      story(),
      HasSubstr(
          "1s  node 9 is up again 2s  node 9 marks nodes 1, 2, 3 as alive 3s  node 9 marks node 2 as dead"));
}

TEST_F(StoryOfAFailure, CountsTheDroppedMessagesOfManySendersTogether) {
  for (NodeId from = 0; from < 25; ++from)
    if (from != 9) send(1, from, 9, 1, true);
  EXPECT_THAT(story(),
              HasSubstr("24 nodes send \"tell\" with write 1 to node 9: the network drops it, 24 times"));
}

TEST_F(StoryOfAFailure, LeavesRoomForMessagesAmongManyWrites) {
  for (Version version = 2; version <= 100; ++version)
    story_.happened({.kind = metrics::Event::Kind::learn, .version = version, .from = kInitiator});
  send(1, 9, 0, 0, false);
  EXPECT_THAT(story(), HasSubstr("a client makes another write, 99 times"));
  EXPECT_THAT(story(), HasSubstr("node 9 sends"));
}

TEST_F(StoryOfAFailure, DoesNotNeedToSeeVersionsInMessages) {
  for (NodeId to = 1; to < 25; ++to) send(1, 0, to, 0, to == 9);
  EXPECT_THAT(story(), HasSubstr("node 0 sends \"tell\" to node 9: the network drops it"));
  EXPECT_THAT(story(), Not(HasSubstr("node 8")));
}

TEST_F(StoryOfAFailure, SplitsALongLineOfALog) {
  const std::string json(100, '{');
  EXPECT_THAT(triage::FailureTimeline::paragraph("it logged " + json),
              ::testing::ElementsAre("it logged", json.substr(0, 76), json.substr(76)));
}

// Nodes log the messages that they get. The fault drops all between nodes; without it, or with fewer nodes,
// the logs would differ.
TEST(LogsOfNodes, AreThoseOfTheRunAsItIs) {
  const Folder directory;
  directory.write("node.py", R"(
import json, sys
have = []
def say(to, **body): print(json.dumps({"src": got["dest"], "dest": to, "body": body}), flush=True)
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    kind = body["type"]
    if kind == "init": peers = [peer for peer in body["node_ids"] if peer != got["dest"]]
    if "message" in body: have.append(body["message"])
    if kind != "read": print(kind, body.get("node_ids", ""), file=sys.stderr, flush=True)
    if kind == "broadcast": [say(peer, type="tell", message=body["message"]) for peer in peers]
    if kind != "tell": say(got["src"], type=kind + "_ok", in_reply_to=body["msg_id"], messages=have)
)");
  directory.write("it.toml", R"(
cluster.nodes = 3
publish = { versions = 4, interval = "20ms", deadline = "1s" }
nodes = { command = "python3 -S node.py", logs = "logs" }
fault = [{ name = "cut", kind = "drop", probability = 1 }])");
  const auto log_after = [&](const std::vector<std::string>& words) {
    Process(words, {.directory = directory.path("")}).wait();
    return text_of(directory.path("logs/n0.log"));
  };
  const std::string log = log_after({"run", "it.toml"});
  EXPECT_THAT(log, HasSubstr("init ['n0', 'n1', 'n2']"));
  EXPECT_EQ(log_after({"run", "it.toml", "--html", "it.html"}), log);
  EXPECT_EQ(log_after({"explain", "it.toml", "--version", "1"}), log);
  EXPECT_EQ(log_after({"shrink", "it.toml"}), log);
}

}  // namespace
}  // namespace hearsay::cli
